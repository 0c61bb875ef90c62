package io.kringle.node.process;

import io.kringle.common.io.DaemonThreads;
import io.kringle.common.io.Logs;
import java.lang.reflect.InvocationTargetException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Provides threads for handlers: virtual threads where the JVM has them (JEP 444, JDK 21 and
 * later), otherwise threads that end after ten idle seconds. The byte code targets Java 17, so
 * newer methods are found by reflection.
 */
final class HandlerThreads {
  private static final Logger LOG = Logs.get(HandlerThreads.class);
  private static final long IDLE_SECONDS = 10;

  private static final Optional<ThreadFactory> VIRTUAL = virtual();

  private HandlerThreads() {}

  static boolean areVirtual() {
    return VIRTUAL.isPresent();
  }

  /** Returns an executor that immediately runs each task on its own thread. */
  static Executor start() {
    return VIRTUAL.map(HandlerThreads::each).orElseGet(HandlerThreads::pooled);
  }

  private static Executor each(ThreadFactory factory) {
    return task -> factory.newThread(task).start();
  }

  private static Executor pooled() {
    return new ThreadPoolExecutor(
        0,
        Integer.MAX_VALUE,
        IDLE_SECONDS,
        TimeUnit.SECONDS,
        new SynchronousQueue<>(),
        DaemonThreads.named("kringle-handler"));
  }

  private static Optional<ThreadFactory> virtual() {
    try {
      Class<?> builder = Class.forName("java.lang.Thread$Builder$OfVirtual");
      Object unnamed = Thread.class.getMethod("ofVirtual").invoke(null);
      Object named =
          builder
              .getMethod("name", String.class, long.class)
              .invoke(unnamed, "kringle-handler-", 1L);
      return Optional.of((ThreadFactory) builder.getMethod("factory").invoke(named));
    } catch (ClassNotFoundException
        | NoSuchMethodException
        | IllegalAccessException
        | InvocationTargetException older) {
      LOG.debug("virtual threads are unavailable", older);
      return Optional.empty();
    }
  }
}
