package io.kringle;

import java.time.Duration;

/**
 * Provides a node's time and timers. Code that uses only this clock and its timers also runs in the
 * virtual time of a simulation. On a real node, all methods are thread-safe.
 */
public interface KringleClock {

  /**
   * Returns a monotonic time in nanoseconds. Like {@link System#nanoTime}, the value is unrelated
   * to wall-clock time.
   */
  long nanos();

  /**
   * Schedules a task to run as a handler of this node after a delay. Tasks run sequentially. The
   * task does not run if the node stops first.
   *
   * @param delay zero or positive
   * @return a registration that cancels the task when closed
   */
  Registration after(Duration delay, Runnable task);
}
