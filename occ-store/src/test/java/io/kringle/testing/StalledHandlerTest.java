package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kringle.Kringle;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A handler that blocks on something that is not simulated fails the test with its stack. */
@Tag("long")
final class StalledHandlerTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final SimulatedRing<Kringle> ring =
      SimulatedRing.builder().nodes(1).stallTimeout(SECOND).start();
  private final Kringle node = ring.node(0);
  private final Queue<Thread> threads = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean spin = new AtomicBoolean(true);

  @AfterEach
  void closingEndsTheStalledThread() throws InterruptedException {
    spin.set(false);
    ring.close();
    assertThat(threads).isNotEmpty();
    for (Thread thread : threads) {
      thread.join(Duration.ofMinutes(2).toMillis());
      assertThat(thread.isAlive()).isFalse();
    }
  }

  private Throwable assertStalls(String handler, String method) {
    Throwable failure = catchThrowable(() -> ring.run(SECOND));
    assertThat(failure)
        .isInstanceOf(AssertionError.class)
        .hasMessageStartingWith(handler + " on node0 has blocked the simulation")
        .hasMessageContaining("seed 1");
    assertThat(failure.getCause().getStackTrace())
        .extracting(StackTraceElement::getMethodName)
        .contains(method);
    assertThatThrownBy(() -> ring.run(SECOND)).isSameAs(failure);
    return failure;
  }

  private void waitForLatch() {
    threads.add(Thread.currentThread());
    assertThatThrownBy(new CountDownLatch(1)::await).isInstanceOf(InterruptedException.class);
  }

  private void loop() {
    threads.add(Thread.currentThread());
    while (spin.get()) {
      Thread.onSpinWait();
    }
  }

  private synchronized void sleepWithLock() {
    threads.add(Thread.currentThread());
    node.clock().sleep(SECOND);
  }

  /** A future calls the watcher, and swallows what the call throws. */
  @Test
  void detectsWatcherBlockedOnLatchOnEventLoop() {
    node.store()
        .onLoop()
        .watch(
            "key",
            change -> {
              if (threads.isEmpty()) {
                waitForLatch();
              }
            });
    assertStalls("a watcher of 'key'", "waitForLatch");
  }

  @Test
  void detectsHandlerInEndlessLoop() {
    node.clock().after(Duration.ZERO, this::loop);
    assertStalls("a task scheduled on KringleClock", "loop");
  }

  @Test
  void detectsHandlerBlockedOnLockOfWaitingHandler() {
    node.clock().after(Duration.ZERO, this::sleepWithLock);
    ring.run(Duration.ZERO);
    node.store().watch("key", change -> sleepWithLock());
    Throwable failure = assertStalls("a watcher of 'key'", "sleepWithLock");
    assertThat(failure).hasMessageContaining("a lock that a task scheduled on KringleClock");
    assertThat(failure.getSuppressed()).hasSize(1);
  }

  private synchronized void needLock() {
    spin.set(false);
  }

  @Test
  void detectsCallbackBlockedOnLockOfWaitingHandler() {
    node.clock().after(Duration.ZERO, this::sleepWithLock);
    ring.run(Duration.ZERO);
    node.store().put("key", "value").thenRun(this::needLock);
    assertThat(assertStalls("a callback of a future", "needLock"))
        .hasMessageContaining("a lock that a task scheduled on KringleClock");
  }

  @Test
  void detectsCallbackOnEventLoopBlockedOnLockOfWaitingHandler() {
    node.clock().after(Duration.ZERO, this::sleepWithLock);
    ring.run(Duration.ZERO);
    assertBlockedTest(
        catchThrowable(
            () -> node.store().put("key", "value").onLoop().thenRun(this::needLock).await()));
  }

  @Test
  void detectsTestThreadBlockedOnLockOfWaitingHandler() {
    node.clock().after(Duration.ZERO, this::sleepWithLock);
    ring.run(Duration.ZERO);
    needLock();
    assertBlockedTest(catchThrowable(ring::close));
  }

  private static void assertBlockedTest(Throwable failure) {
    assertThat(failure)
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("blocked on a lock that a task scheduled on KringleClock on node0");
    assertThat(failure.getStackTrace())
        .extracting(StackTraceElement::getMethodName)
        .contains("needLock");
    assertThat(failure.getCause().getStackTrace())
        .extracting(StackTraceElement::getMethodName)
        .contains("sleepWithLock");
  }
}
