package io.kringle.common.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class GrowingPoolTest {
  private static final int THREADS = 16;

  private final AtomicInteger startedByCaller = new AtomicInteger();
  private final Semaphore release = new Semaphore(0);
  private final GrowingPool pool =
      new GrowingPool(
          THREADS,
          Duration.ofMinutes(1),
          new LinkedBlockingQueue<>(),
          task -> {
            if (!Thread.currentThread().getName().equals("pooled")) {
              startedByCaller.incrementAndGet();
            }
            return DaemonThreads.named("pooled").newThread(task);
          });

  @AfterEach
  void stop() {
    release.release(THREADS);
    pool.shutdown();
  }

  @Test
  void burstRunsOnAllThreadsThoughTheCallerStartsOnlyTwo() throws InterruptedException {
    CountDownLatch running = new CountDownLatch(THREADS);

    for (int i = 0; i < THREADS; i++) {
      pool.execute(() -> {
        running.countDown();
        release.acquireUninterruptibly();
      });
    }

    assertThat(running.await(1, TimeUnit.MINUTES)).isTrue();
    assertThat(startedByCaller).hasValue(2);
  }

  @Test
  void rejectsTasksAfterShutdown() {
    pool.execute(release::acquireUninterruptibly);
    pool.shutdown();

    assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
  }
}
