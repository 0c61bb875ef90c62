package io.kringle.tasks.protocol.partition;

import io.kringle.TaskState;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.service.CollectionView;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Records the result of each attempt to run a task, and then completes the task, schedules a retry
 * or marks it dead. It also cancels and expires tasks. A result counts only with the token of the
 * current attempt, so a task has exactly one outcome.
 */
final class TaskCompleter {
  static final String EXPIRED_REASON = "the task did not start in time";

  private final PartitionState partition;
  private final RetentionQueue outcomes;
  private final ItemLoader loader;

  TaskCompleter(PartitionState partition) {
    this.partition = partition;
    this.loader = partition.context.newLoader();
    this.outcomes = new RetentionQueue(partition);
  }

  CompletionBatch newBatch() {
    return new CompletionBatch(partition, outcomes);
  }

  /** Proposes a transition for each item, in as few batches as fit. Stops at a rejected batch. */
  private <T> Optional<Failure> proposeAll(
      List<T> items, BiConsumer<CompletionBatch, T> transition) {
    CompletionBatch batch = newBatch();
    for (T item : items) {
      if (!batch.hasCapacity()) {
        Optional<Failure> refusal = batch.propose();
        if (refusal.isPresent()) {
          return refusal;
        }
        batch = newBatch();
      }
      transition.accept(batch, item);
    }
    Optional<Failure> refusal = batch.propose();
    if (refusal.isEmpty() && outcomes.hasExcess()) {
      evictOld();
    }
    return refusal;
  }

  /** Makes the dry run of {@link #onResults}. */
  void prefetch(TaskMessage.ReportResults request) {
    for (TaskMessage.AttemptResult result : request.attempts()) {
      Optional.ofNullable(partition.attempts.get(result.id())).ifPresent(partition::prefetchEnd);
    }
    prefetchRetention(request.attempts().size());
  }

  /** Makes the dry run of cancelling or expiring tasks. */
  void prefetchDrops(List<String> ids) {
    if (!ids.isEmpty()) {
      ids.forEach(partition::prefetchDrop);
      prefetchRetention(ids.size());
    }
  }

  /** Makes the dry run of a batch that ends some tasks, apart from those tasks. */
  void prefetchRetention(int added) {
    outcomes.prefetch(added);
    if (partition.metadata().limits().isPresent()) {
      partition.context.stored().get(PartitionKeys.START_LOG);
    }
  }

  /** Records a worker's results. After a rejection, the worker reports all of them again. */
  Result<TaskMessage.Ack> onResults(TaskMessage.ReportResults request) {
    Optional<Failure> refusal =
        partition.isDeleting()
            ? Optional.empty()
            : proposeAll(request.attempts(), CompletionBatch::record);
    return PartitionState.unless(refusal, new TaskMessage.Ack(true));
  }

  /**
   * Fails the attempts of lost workers. If that is rejected or needs the disk, the next tick finds
   * them again.
   */
  void lost(List<PartitionState.Running> attempts) {
    Runnable dryRun =
        () -> {
          attempts.forEach(partition::prefetchEnd);
          prefetchRetention(attempts.size());
        };
    if (loader.isLoaded(dryRun, () -> {})) {
      proposeAll(attempts, (batch, running) -> partition.load(running).ifPresent(batch::lose));
    }
  }

  /**
   * Expires waiting tasks, given with their item keys: either all are followers in lanes, or none
   * is. Returns false if that is rejected.
   */
  boolean expireStored(List<CollectionView.Found<TaskItem.OpenTask>> tasks) {
    return proposeAll(tasks, CompletionBatch::expire).isEmpty();
  }

  /** Postpones a task that has left the fair queue, or returns it there if that is rejected. */
  void postpone(CollectionView.Found<TaskItem.OpenTask> task) {
    if (proposeAll(List.of(task), CompletionBatch::postpone).isPresent()) {
      partition.fairQueue.restore(task.key(), task.item());
    }
  }

  /** Makes a waiting task due shortly, whatever its date. Returns false if that is rejected. */
  boolean makeDue(String id) {
    List<CollectionView.Found<TaskItem.OpenTask>> found =
        partition
            .positionOf(id)
            .flatMap(at -> partition.taskAt(at).map(task -> new CollectionView.Found<>(at, task)))
            .stream()
            .toList();
    return proposeAll(found, CompletionBatch::postpone).isEmpty();
  }

  /** Expires a waiting task. Returns false if that is rejected. */
  boolean expire(String id) {
    CompletionBatch batch = newBatch();
    batch.drop(id, TaskState.EXPIRED, EXPIRED_REASON);
    return batch.propose().isEmpty();
  }

  /** Removes the outcomes that are too old or too many, which an idle queue would keep. */
  void evictOld() {
    if (!partition.isDeleting() && loader.isLoaded(() -> prefetchRetention(0), this::evictOld)) {
      CompletionBatch batch = newBatch();
      if (batch.propose().isEmpty() && !batch.draft.isEmpty()) {
        partition.items.whenCommitted(() -> partition.context.after(Duration.ZERO, this::evictOld));
      }
    }
  }

  /** Cancels a task or retries a dead one. A repeated request gets the same response. */
  Result<TaskMessage.Ack> cancelOrRetry(TaskMessage.CancelOrRetry request) {
    CompletionBatch batch = newBatch();
    String id = request.id();
    Optional<String> conflict = request.retries() ? batch.conflictingTask(id) : Optional.empty();
    if (conflict.isPresent()) {
      String reason =
          "task " + partition.externalId(conflict.get()) + " now has the same unique key";
      return Result.failed(Failure.Kind.REFUSED, reason);
    }
    boolean isApplied =
        request.retries()
            ? batch.retryDead(id) || partition.waiting(id).isPresent()
            : batch.drop(id, TaskState.CANCELLED, "the task was cancelled") || isCancelled(id);
    return acknowledge(batch, isApplied);
  }

  private static Result<TaskMessage.Ack> acknowledge(CompletionBatch batch, boolean isApplied) {
    TaskMessage.Ack response = new TaskMessage.Ack(isApplied);
    batch.draft.respondWith(response);
    return PartitionState.unless(batch.propose(), response);
  }

  private boolean isCancelled(String id) {
    return partition
        .outcome(id)
        .filter(outcome -> outcome.state() == TaskState.CANCELLED)
        .isPresent();
  }

  Result<TaskMessage.Ack> removeDead(TaskMessage.RemoveDead request) {
    CompletionBatch batch = newBatch();
    return acknowledge(batch, batch.removeDead(request.id()));
  }

  long heapBytes() {
    return outcomes.heapBytes();
  }

  long cachedBytes() {
    return outcomes.cachedBytes();
  }

  void dropCached() {
    outcomes.dropCache();
  }
}
