package io.kringle.bench;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Measures for a benchmark how long a task queue stalls when a node dies. It also finds the queue's
 * leader.
 */
final class QueuePause {
  /** A pause that a kill causes falls within this time. */
  private static final long WATCHED_NANOS = Duration.ofSeconds(5).toNanos();

  private QueuePause() {}

  /** Returns the id of the node that leads a queue of one partition. */
  static Optional<String> leader(BenchRing ring, String queue) {
    return ring.locate("queue/0/" + queue).leader();
  }

  /**
   * Returns the longest time between the starts of two attempts after a kill, in nanoseconds.
   *
   * @param at when the node was killed
   */
  static long longest(List<AttemptFile> files, long at) {
    LongStream.Builder begun = LongStream.builder();
    for (AttemptFile file : files) {
      file.read(
          (task, attempt, time, ended) -> {
            if (Math.abs(time - at) < WATCHED_NANOS) {
              begun.add(time);
            }
          });
    }
    return longestGap(begun.build(), at);
  }

  private static long longestGap(LongStream times, long at) {
    long[] sorted =
        LongStream.concat(times, LongStream.of(at, at + WATCHED_NANOS)).sorted().toArray();
    long longest = 0;
    for (int i = 1; i < sorted.length; i++) {
      longest = sorted[i] > at ? Math.max(longest, sorted[i] - sorted[i - 1]) : longest;
    }
    return longest;
  }
}
