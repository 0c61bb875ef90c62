package io.kringle;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;

/**
 * Provides a node's time and timers. Code that uses only this clock and its timers also runs in the
 * virtual time of a simulation. On a real node, all methods are thread-safe.
 *
 * <pre>{@code
 * KringleClock clock = node.clock();
 * Instant deadline = clock.now().plusSeconds(10);
 * while (clock.now().isBefore(deadline) && node.store().get("ready").await().value().isEmpty()) {
 *   clock.sleep(Duration.ofMillis(200));
 * }
 * }</pre>
 */
public interface KringleClock {

  /**
   * Returns a monotonic time in nanoseconds. Like {@link System#nanoTime}, the value is unrelated
   * to wall-clock time.
   */
  long nanos();

  /**
   * Returns the time of day. That is the system clock, unless it differs by more than two seconds
   * from the clocks of most neighbours, whose time then counts. A jump of the system clocks counts
   * after five minutes. The result may jump in either direction, so measure elapsed time with
   * {@link #nanos}.
   */
  Instant now();

  /** Returns a view of {@link #now} for code that takes a {@link Clock}. */
  default Clock withZone(ZoneId zone) {
    InstantSource source = this::now;
    return source.withZone(zone);
  }

  /**
   * Blocks the calling thread. In a simulation, the time is virtual and the nodes run meanwhile.
   *
   * @param duration zero or positive
   * @throws java.util.concurrent.CancellationException if the thread is interrupted, as a handler
   *     is when its task times out or its node stops. The interrupt status remains set
   * @throws IllegalStateException if called on a node's event loop
   */
  void sleep(Duration duration);

  /**
   * Schedules a task to run as a handler of this node after a delay. Tasks run sequentially, so a
   * task that blocks delays the others. Tasks keep running while a stopping node waits for its
   * handlers, so a handler that depends on a task can finish. The node does not wait for tasks that
   * are not due yet, and runs none once it has stopped.
   *
   * @param delay from zero to 10 years
   * @return a registration that cancels the task when closed
   */
  Registration after(Duration delay, Runnable task);
}
