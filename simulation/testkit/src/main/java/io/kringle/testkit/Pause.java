package io.kringle.testkit;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Makes a test sleep between two polls of an external process or resource. */
public final class Pause {
  private static final CountDownLatch NEVER = new CountDownLatch(1);

  private Pause() {}

  /** Sleeps for the given time. */
  public static void of(Duration duration) throws InterruptedException {
    boolean released = NEVER.await(duration.toNanos(), TimeUnit.NANOSECONDS);
    if (released) {
      throw new IllegalStateException(
          "a pause ended early: its latch was released, although nothing counts it down");
    }
  }
}
