package io.kringle.common.io;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;

/** Creates threads that do not keep the JVM alive. */
public final class DaemonThreads {
  private DaemonThreads() {}

  /** Returns a factory whose threads all have this name. */
  public static ThreadFactory named(String name) {
    return task -> {
      Thread thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }

  /** Returns a pool of at most this many threads, each of which ends after the idle time. */
  public static ThreadPoolExecutor pool(
      String name, int threads, Duration idle, BlockingQueue<Runnable> queue) {
    return new GrowingPool(threads, idle, queue, named(name));
  }
}
