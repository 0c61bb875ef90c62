package io.kringle.node.process;

import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/** Provides the virtual threads (JEP 444) that run handlers. */
final class HandlerThreads {
  private static final ThreadFactory FACTORY =
      Thread.ofVirtual().name("kringle-handler-", 1).factory();

  private HandlerThreads() {}

  /** Returns an executor that immediately runs each task on its own thread. */
  static Executor start() {
    return task -> FACTORY.newThread(task).start();
  }
}
