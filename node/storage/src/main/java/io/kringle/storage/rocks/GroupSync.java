package io.kringle.storage.rocks;

import io.kringle.common.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Implements group commit: one fsync covers every batch that was written before it began. Further
 * batches queue meanwhile, bounded by the callers' writes in flight.
 */
final class GroupSync {
  private final Executor worker;
  private final Executor step;
  private final Supplier<Result<Void>> sync;

  /** Written batches that no started sync covers. Adding the first one schedules the next sync. */
  private List<Consumer<Result<Void>>> waiting = new ArrayList<>();

  /** {@code worker} runs the syncs, and {@code step} the callbacks; both keep their order. */
  GroupSync(Executor worker, Executor step, Supplier<Result<Void>> sync) {
    this.worker = worker;
    this.step = step;
    this.sync = sync;
  }

  /** Calls {@code durable} after a sync that begins after this call has completed. */
  void await(Consumer<Result<Void>> durable) {
    boolean first;
    synchronized (this) {
      first = waiting.isEmpty();
      waiting.add(durable);
    }
    if (first) {
      worker.execute(this::syncGroup);
    }
  }

  private void syncGroup() {
    List<Consumer<Result<Void>>> group = takeWaiting();
    Result<Void> result = sync.get();
    step.execute(() -> group.forEach(durable -> durable.accept(result)));
  }

  private synchronized List<Consumer<Result<Void>>> takeWaiting() {
    List<Consumer<Result<Void>>> group = waiting;
    waiting = new ArrayList<>();
    return group;
  }
}
