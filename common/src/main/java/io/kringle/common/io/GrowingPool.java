package io.kringle.common.io;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A pool whose callers start only its first thread. {@link Thread#start} waits until the new thread
 * has run, which takes 50 ms or more on a busy machine. An event loop that started 32 threads for a
 * burst of tasks would miss its heartbeats, so a helper thread starts the others.
 */
final class GrowingPool extends ThreadPoolExecutor {
  private final ThreadPoolExecutor starter;

  GrowingPool(int threads, Duration idle, BlockingQueue<Runnable> queue, ThreadFactory factory) {
    super(threads, threads, idle.toNanos(), TimeUnit.NANOSECONDS, queue, factory);
    allowCoreThreadTimeOut(true);
    starter =
        new ThreadPoolExecutor(
            1,
            1,
            idle.toNanos(),
            TimeUnit.NANOSECONDS,
            new LinkedBlockingQueue<>(threads),
            factory,
            new DiscardPolicy());
    starter.allowCoreThreadTimeOut(true);
  }

  @Override
  public void execute(Runnable task) {
    int size = getPoolSize();
    if (size == 0 || size == getCorePoolSize() || isShutdown() || !getQueue().offer(task)) {
      super.execute(task);
    } else {
      starter.execute(this::prestartCoreThread);
    }
  }

  @Override
  protected void terminated() {
    starter.shutdown();
  }
}
