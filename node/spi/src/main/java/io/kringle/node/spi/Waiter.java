package io.kringle.node.spi;

import io.kringle.DurationText;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Decides whether and how a thread waits for a {@link NodeFuture}. On a real node the thread
 * blocks. In a simulation it waits in virtual time.
 */
@FunctionalInterface
public interface Waiter {
  /** The timeout of a wait that has none. */
  long FOREVER = Long.MAX_VALUE;

  /**
   * Checks that the current thread may wait.
   *
   * @throws IllegalStateException if the node could not make progress meanwhile
   */
  void checkMayBlock();

  /**
   * Waits until a future is complete or the timeout has expired, whichever comes first.
   *
   * @return the real time in nanoseconds for which the caller must still block. That is all of the
   *     timeout on a real node, where this method does nothing, and zero in a simulation
   */
  default long waitInVirtualTime(CompletableFuture<?> future, long timeoutNanos)
      throws InterruptedException {
    return timeoutNanos;
  }

  /** Implements {@link io.kringle.KringleClock#sleep}. */
  default void sleep(Duration duration) {
    if (duration.isNegative()) {
      throw new IllegalArgumentException(
          "duration must not be negative, was " + DurationText.of(duration));
    }
    try {
      new NodeFuture<Void>(this).get(TimeUnit.NANOSECONDS.convert(duration), TimeUnit.NANOSECONDS);
    } catch (TimeoutException expected) {
      // Nothing completes the future, so its timeout ends the sleep.
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted while sleeping");
    } catch (ExecutionException impossible) {
      throw new AssertionError(impossible);
    }
  }
}
