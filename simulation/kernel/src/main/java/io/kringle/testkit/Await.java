package io.kringle.testkit;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * How tests wait for real threads and processes. The limit only ends a test that hangs: it is long
 * enough for a machine with thirty other things to do, and says nothing about speed.
 */
public final class Await {
  /** After which a test has hung. */
  public static final Duration LIMIT = Duration.ofMinutes(2);

  private Await() {}

  /** Waits for a condition: {@code Await.await().until(…)}. */
  public static ConditionFactory await() {
    return Awaitility.with().timeout(LIMIT);
  }

  /** What the stage completes with; throws as {@code CompletableFuture.join} does. */
  public static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().copy().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
  }

  /** The next item of a queue that another thread fills. */
  public static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    T item = queue.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
    if (item == null) {
      throw new AssertionError("no next item within " + LIMIT);
    }
    return item;
  }

  /** The limit as sockets want it. */
  public static int millis() {
    return Math.toIntExact(LIMIT.toMillis());
  }
}
