package io.kringle.cli.demo;

import io.kringle.testkit.Pause;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Thrown when a check of the demo fails. */
final class DemoFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  DemoFailure(String message) {
    super(message, null, false, false);
  }

  static void await(BooleanSupplier condition, Supplier<String> message)
      throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > deadline) {
        throw new DemoFailure(message.get());
      }
      Pause.of(POLL_INTERVAL);
    }
  }

  static void unless(boolean condition, String message) {
    if (!condition) {
      throw new DemoFailure(message);
    }
  }
}
