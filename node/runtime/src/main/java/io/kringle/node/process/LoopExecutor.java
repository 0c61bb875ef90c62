package io.kringle.node.process;

import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import com.typesafe.config.Config;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.Map;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Lets an Akka dispatcher run on an existing event loop. Akka creates dispatchers from
 * configuration, which can hold only a name, so {@link #offer} first registers the loop under a
 * name.
 */
final class LoopExecutor extends ExecutorServiceConfigurator {
  private static final Map<String, EventExecutor> LOOPS = new ConcurrentHashMap<>();

  private final String name;

  /** Called by Akka. */
  public LoopExecutor(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
    name = config.getString("loop");
  }

  /** Registers a loop under a name, until {@link #withdraw}. */
  static void offer(String name, EventExecutor loop) {
    LOOPS.put(name, loop);
  }

  static void withdraw(String name) {
    LOOPS.remove(name);
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
    EventExecutor loop = LOOPS.get(name);
    if (loop == null) {
      throw new IllegalStateException("no event loop is registered under the name " + name);
    }
    return () -> new Borrowed(loop);
  }

  /** The transport owns the loop, so the end of the dispatcher does not stop it. */
  private static final class Borrowed extends AbstractExecutorService {
    private final EventExecutor loop;
    private volatile boolean shutDown;

    /** Whether a task of the dispatcher is running. Used on the loop only. */
    private boolean isRunning;

    Borrowed(EventExecutor loop) {
      this.loop = loop;
    }

    /**
     * A mailbox that has used up its turn submits itself again. Netty would run it dozens of times
     * before it checks timers and sockets, so that turn is scheduled, which queues it behind them.
     */
    @Override
    public void execute(Runnable task) {
      if (loop.inEventLoop() && isRunning) {
        var _ = loop.schedule(() -> run(task), 0, TimeUnit.NANOSECONDS);
      } else {
        loop.execute(() -> run(task));
      }
    }

    private void run(Runnable task) {
      isRunning = true;
      try {
        task.run();
      } finally {
        isRunning = false;
      }
    }

    @Override
    public void shutdown() {
      shutDown = true;
    }

    @Override
    public List<Runnable> shutdownNow() {
      shutDown = true;
      return List.of();
    }

    @Override
    public boolean isShutdown() {
      return shutDown;
    }

    @Override
    public boolean isTerminated() {
      return shutDown;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return shutDown;
    }
  }
}
