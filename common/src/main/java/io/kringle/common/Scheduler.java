package io.kringle.common;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** The time, timers and randomness of a single-threaded state machine, real or simulated. */
public interface Scheduler {
  /** Returns monotonic time in nanoseconds, with an arbitrary origin; constant within a step. */
  long now();

  /** Returns the generator of all random choices, which a simulation seeds. */
  RandomGenerator random();

  /**
   * Runs {@code task} in its own step after {@code delay}, and after the current step. With zero
   * delay it runs after the messages that are already queued, which batches their effects.
   */
  Timer after(Duration delay, Runnable task);
}
