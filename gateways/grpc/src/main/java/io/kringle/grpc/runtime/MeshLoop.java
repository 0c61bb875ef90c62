package io.kringle.grpc.runtime;

import io.kringle.common.io.Logs;
import io.kringle.spi.InternalThread;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * The one thread that runs a node's part of the gRPC flooding mesh. Its queue is bounded by the
 * calls that the server, the mesh and the topic may have in flight. After {@link #close}, it
 * discards new tasks.
 */
final class MeshLoop implements Executor {
  private static final Logger LOG = Logs.get(MeshLoop.class);

  private final ScheduledThreadPoolExecutor thread =
      new ScheduledThreadPoolExecutor(1, LoopThread::new, new ThreadPoolExecutor.DiscardPolicy());

  private static final class LoopThread extends Thread implements InternalThread {
    LoopThread(Runnable task) {
      super(task, "kringle-mesh");
      setDaemon(true);
    }
  }

  @Override
  public void execute(Runnable task) {
    after(Duration.ZERO, task);
  }

  void after(Duration delay, Runnable task) {
    var _ = thread.schedule(() -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  // Justification for the broad catch: the executor would hide the exception in a future.
  @SuppressWarnings("IllegalCatch")
  private static void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException defect) {
      LOG.error("a task of the gRPC gateway failed", defect);
    }
  }

  void close() {
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    thread.shutdown();
  }
}
