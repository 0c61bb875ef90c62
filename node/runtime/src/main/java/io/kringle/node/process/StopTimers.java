package io.kringle.node.process;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Bounds how long a stopping node waits for the application, with timers that need no event loop or
 * executor, and detects threads that it would wait for in vain.
 */
final class StopTimers {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private StopTimers() {}

  /** Runs a task, which must not block, on the timer thread of the JDK. */
  static void after(Duration delay, Runnable task) {
    CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
        .execute(task);
  }

  /** Runs a check, which must not block, repeatedly until a future is complete. */
  static void poll(CompletableFuture<?> until, Runnable check) {
    after(
        POLL_INTERVAL,
        () -> {
          if (!until.isDone()) {
            check.run();
            poll(until, check);
          }
        });
  }

  /**
   * Returns whether a thread is within {@link System#exit}. It never returns from there, and may be
   * waiting for the shutdown hook that stops the node.
   */
  static boolean isExiting(Thread thread) {
    return Arrays.stream(thread.getStackTrace())
        .anyMatch(frame ->
            frame.getClassName().equals(Runtime.class.getName())
                && frame.getMethodName().equals("exit"));
  }
}
