package io.kringle.routing.messages;

import java.util.random.RandomGenerator;

/** Numbers messages from a random start, so that the numbers differ between runs of a node. */
public final class SequenceGenerator {
  private static final long STARTS = 1L << 48;

  private long last;

  public SequenceGenerator(RandomGenerator random) {
    last = random.nextLong(STARTS);
  }

  /** Returns the next number. It is positive, so 0 can mean "none". */
  public long next() {
    return ++last;
  }
}
