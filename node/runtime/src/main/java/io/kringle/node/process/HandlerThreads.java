package io.kringle.node.process;

import io.kringle.common.io.DaemonThreads;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Provides platform threads for handlers, which end after ten idle seconds. Virtual threads are not
 * preempted (JEP 444): one computing handler for each processor would hold up all others, including
 * the one that closes a singleton before its lease ends.
 */
final class HandlerThreads {
  private static final long IDLE_SECONDS = 10;

  private HandlerThreads() {}

  /** Returns an executor that immediately runs each task on its own thread. */
  static Executor start() {
    return new ThreadPoolExecutor(
        0,
        Integer.MAX_VALUE,
        IDLE_SECONDS,
        TimeUnit.SECONDS,
        new SynchronousQueue<>(),
        DaemonThreads.named("kringle-handler"));
  }
}
