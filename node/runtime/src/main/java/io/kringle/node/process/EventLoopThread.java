package io.kringle.node.process;

import io.kringle.spi.InternalThread;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.ThreadFactory;

/** The thread of a node's event loop, which must never block on a future. */
final class EventLoopThread extends FastThreadLocalThread implements InternalThread {
  private EventLoopThread(Runnable task, String name) {
    super(task, name);
  }

  /** Returns a factory of daemon threads whose names begin with {@code prefix}. */
  static ThreadFactory factory(String prefix) {
    return new DefaultThreadFactory(prefix, true) {
      @Override
      protected Thread newThread(Runnable task, String name) {
        return new EventLoopThread(task, name);
      }
    };
  }

  /**
   * Throws on the event loop of any node in this JVM: the stage of another node may need an answer
   * from this one.
   */
  static void checkMayBlock() {
    if (Thread.currentThread() instanceof EventLoopThread loop) {
      throw new IllegalStateException(
          "cannot wait on the event loop "
              + loop.getName()
              + ", because that would freeze the node: use thenCompose instead of await, join or"
              + " get, or register the callback without onLoop()");
    }
  }
}
