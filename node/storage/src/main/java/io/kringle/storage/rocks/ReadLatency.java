package io.kringle.storage.rocks;

/**
 * Tells whether point reads are so fast that two thread switches would cost more, as when the
 * operating system has cached the files. Thread-safe.
 *
 * <p>Slow reads raise a score, and fast ones lower it. The answer changes only at the ends of the
 * scale, so a pause of the process does not change it. A disk counts as slow until it proves fast.
 */
final class ReadLatency {
  private static final long SLOW_NANOS = 100_000;
  private static final long VERY_SLOW_NANOS = 10_000_000;

  /** A large record may take longer: this allows for 500 MB/s. */
  private static final long NANOS_PER_BYTE = 2;

  /** A fast read subtracts 1, so eight slow reads or three very slow ones cross the scale. */
  private static final int MAX_SCORE = 128;

  private static final int SLOW_SCORE = 16;
  private static final int VERY_SLOW_SCORE = 48;

  private int score = MAX_SCORE;
  private volatile boolean isFast;

  boolean isFast() {
    return isFast;
  }

  /** Takes note of a read, and returns whether it was slow. */
  synchronized boolean add(long nanos, int bytes) {
    boolean isSlow = nanos > SLOW_NANOS + bytes * NANOS_PER_BYTE;
    if (isSlow) {
      score = Math.min(MAX_SCORE, score + (nanos > VERY_SLOW_NANOS ? VERY_SLOW_SCORE : SLOW_SCORE));
    } else if (score > 0) {
      score--;
    }
    if (score == (isFast ? MAX_SCORE : 0)) {
      isFast = score == 0;
    }
    return isSlow;
  }
}
