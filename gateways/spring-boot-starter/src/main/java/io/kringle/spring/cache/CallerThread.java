package io.kringle.spring.cache;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;

/**
 * Runs tasks on the thread that waits for a cached value, so that they see its transaction and
 * security context. Once that thread has left, tasks run on any thread, and must check {@link
 * #hasLeft}.
 */
final class CallerThread implements Executor {
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private volatile CompletableFuture<Boolean> arrival = new CompletableFuture<>();
  private volatile boolean hasLeft;

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    arrival.complete(true);
    if (hasLeft) {
      runTasks();
    }
  }

  boolean hasLeft() {
    return hasLeft;
  }

  /**
   * Runs tasks until the result is complete. An interrupt that arrives during a task concerns that
   * task, so it does not end the wait for its result, and is set again afterwards.
   */
  void serveUntil(CompletableFuture<?> result) throws InterruptedException, ExecutionException {
    boolean isInterrupted = false;
    try {
      while (!result.isDone()) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        arrival = new CompletableFuture<>();
        if (tasks.isEmpty()) {
          // Unlike a queue, a stage of the node refuses to block the event loop.
          result.handle((value, thrown) -> true).acceptEither(arrival, either -> {}).get();
        } else {
          restoreInterrupt(isInterrupted);
          runTasks();
          isInterrupted = Thread.interrupted();
        }
      }
    } finally {
      hasLeft = true;
      runTasks();
      restoreInterrupt(isInterrupted);
    }
  }

  private void runTasks() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
  }

  private static void restoreInterrupt(boolean isInterrupted) {
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
