package io.kringle.sagas.runtime;

import io.kringle.KringleFuture;
import io.kringle.TaskWorker;
import io.kringle.node.spi.CallQueue;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** The workers of one saga definition on this node. If one of them fails, they all end. */
final class DefinitionWorker implements TaskWorker {
  private final CallQueue calls;
  private final List<TaskWorker> workers;
  private final Runnable unregister;
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  DefinitionWorker(CallQueue calls, List<TaskWorker> workers, Runnable unregister) {
    this.calls = calls;
    this.workers = List.copyOf(workers);
    this.unregister = unregister;
  }

  /** Follows the ends of the workers, and returns this. */
  DefinitionWorker watch() {
    AtomicInteger running = new AtomicInteger(workers.size());
    for (TaskWorker worker : workers) {
      var _ =
          worker
              .ended()
              .onLoop()
              .whenComplete((none, failure) -> {
                if (failure != null) {
                  // First, so that whoever hears of the failure can define the saga again.
                  close();
                  ended.completeExceptionally(failure);
                } else if (running.decrementAndGet() == 0) {
                  ended.complete(null);
                }
              });
    }
    return this;
  }

  @Override
  public KringleFuture<Void> ended() {
    return calls.expose(ended.copy());
  }

  @Override
  public void close() {
    if (isClosed.compareAndSet(false, true)) {
      unregister.run();
      workers.forEach(TaskWorker::close);
    }
  }
}
