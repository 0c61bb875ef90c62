package io.kringle.storage.rocks;

import io.kringle.common.Result;
import io.kringle.storage.table.Done;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Implements group commit: one fsync covers every batch that was written before it began. Further
 * batches queue meanwhile, bounded by the callers' writes in flight. All callbacks run in the order
 * of the calls, which one thread makes.
 */
final class GroupSync {
  private final Executor worker;
  private final Executor step;
  private final Supplier<Result<Void>> sync;

  /** The callbacks that the worker has not taken yet. */
  private List<Consumer<Result<Void>>> waiting = new ArrayList<>();

  private boolean isSyncWanted;

  /** Whether the worker may still hand callbacks to {@link #step}, which no other may overtake. */
  private volatile boolean isWorking;

  /** The result of the latest sync. A batch is not durable if an earlier one has failed. */
  private volatile Result<Void> latest = Done.RESULT;

  /** {@code worker} runs the syncs, and {@code step} the callbacks; both keep their order. */
  GroupSync(Executor worker, Executor step, Supplier<Result<Void>> sync) {
    this.worker = worker;
    this.step = step;
    this.sync = sync;
  }

  /** Calls {@code durable} after a sync that begins after this call has completed. */
  void await(Consumer<Result<Void>> durable) {
    boolean wasIdle;
    synchronized (this) {
      wasIdle = !isWorking;
      isWorking = true;
      isSyncWanted = true;
      waiting.add(durable);
    }
    if (wasIdle) {
      worker.execute(this::work);
    }
  }

  /** Calls {@code written} after all earlier callbacks, without causing a sync. */
  void follow(Consumer<Result<Void>> written) {
    if (!isWorking || !joinIfWorking(written)) {
      Result<Void> result = latest;
      step.execute(() -> written.accept(result));
    }
  }

  private synchronized boolean joinIfWorking(Consumer<Result<Void>> written) {
    return isWorking && waiting.add(written);
  }

  private void work() {
    while (true) {
      List<Consumer<Result<Void>>> group;
      boolean needsSync;
      synchronized (this) {
        if (waiting.isEmpty()) {
          isWorking = false;
          return;
        }
        group = waiting;
        needsSync = isSyncWanted;
        waiting = new ArrayList<>();
        isSyncWanted = false;
      }
      Result<Void> result = needsSync && latest.isOk() ? sync.get() : latest;
      latest = result;
      step.execute(() -> group.forEach(durable -> durable.accept(result)));
    }
  }
}
