package io.kringle.testkit;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * Waits for real threads and processes in tests. The timeout only ends a test that hangs. It is
 * long enough for an overloaded machine, and asserts nothing about speed.
 */
public final class Await {
  /** The time after which a test counts as hung. */
  public static final Duration LIMIT = Duration.ofMinutes(2);

  private Await() {}

  /**
   * Waits for a condition: {@code Await.await().until(…)}. It ignores the uncaught exceptions of
   * other threads, which may belong to concurrent tests.
   */
  public static ConditionFactory await() {
    return Awaitility.with().timeout(LIMIT).dontCatchUncaughtExceptions();
  }

  /** Returns the result of a stage, and throws as {@code CompletableFuture.join} does. */
  public static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().copy().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
  }

  /** Takes the next item from a queue that another thread fills. */
  public static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    T item = queue.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
    if (item == null) {
      throw new AssertionError("the test waited for an item, but none arrived within " + LIMIT);
    }
    return item;
  }

  /** Returns the timeout in milliseconds, for sockets. */
  public static int millis() {
    return Math.toIntExact(LIMIT.toMillis());
  }
}
