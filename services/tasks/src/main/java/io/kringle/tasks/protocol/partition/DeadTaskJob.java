package io.kringle.tasks.protocol.partition;

import io.kringle.common.Failure;
import io.kringle.replication.service.CollectionView.Found;
import io.kringle.tasks.BulkAction;
import io.kringle.tasks.messages.QueueItem;
import io.kringle.tasks.messages.TaskItem.DeadMarker;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Retries or removes the dead (permanently failed) tasks that a queue partition had when the job
 * started, in the order in which they died. A task that dies again meanwhile is later than the
 * cutoff, so the job ends.
 *
 * <p>The markers are stored by id, and need not fit in memory. So the job works in rounds: it scans
 * them all for the oldest that are left, and then changes those.
 */
final class DeadTaskJob implements BulkJobs.Batches {
  private static final int BATCH_SIZE = 256;

  /** More than the tasks that one batch can retry. */
  private static final int MAX_PREFETCH_BYTES = 1 << 20;

  /** The assumed heap of a selected task. */
  private static final int DEATH_BYTES = 144;

  /** A round takes up to this fraction of the leader's memory. */
  private static final int MEMORY_DIVISOR = 16;

  private static final Comparator<Death> OLDEST_FIRST =
      Comparator.comparingLong(Death::at).thenComparing(Death::id);

  private final PartitionState partition;
  private final TaskCompleter completer;
  private final long roundSize;
  private final NavigableSet<Death> selected = new TreeSet<>(OLDEST_FIRST);

  /** The key at which the scan of this round continues; empty once it is complete. */
  private Optional<String> unscanned = Optional.of(PartitionKeys.DEAD);

  /** The latest task that the job has passed. It may still be dead, if its unique key is taken. */
  private Death passed = new Death(-1, "");

  private boolean needsAnotherRound;

  private record Death(long at, String id) {}

  DeadTaskJob(PartitionState partition, TaskCompleter completer) {
    this.partition = partition;
    this.completer = completer;
    long bytes = partition.context.host().memory().limitBytes() / MEMORY_DIVISOR;
    this.roundSize = Math.max(BATCH_SIZE, bytes / DEATH_BYTES);
  }

  @Override
  public long heapBytes() {
    return (long) DEATH_BYTES * selected.size();
  }

  @Override
  public void prefetch() {
    if (unscanned.isPresent()) {
      DeadTasks.page(partition.items, unscanned.get());
      return;
    }
    long bytes = 0;
    for (Death death : nextBatch()) {
      if (bytes < MAX_PREFETCH_BYTES) {
        bytes += partition.prefetchDead(death.id());
      }
    }
    completer.prefetchRetention(0);
  }

  private List<Death> nextBatch() {
    return selected.stream().limit(BATCH_SIZE).toList();
  }

  @Override
  public Optional<Failure> next(QueueItem.Job job) {
    if (unscanned.isEmpty()) {
      return change(job);
    }
    List<Found<DeadMarker>> page = DeadTasks.page(partition.items, unscanned.get());
    for (Found<DeadMarker> marker : page) {
      Death death = new Death(marker.item().at(), marker.key().substring(1));
      if (death.at() <= job.cutoff() && OLDEST_FIRST.compare(death, passed) > 0) {
        selected.add(death);
      }
      if (selected.size() > roundSize) {
        selected.removeLast();
        needsAnotherRound = true;
      }
    }
    unscanned = DeadTasks.after(page);
    return Optional.empty();
  }

  private Optional<Failure> change(QueueItem.Job job) {
    CompletionBatch batch = completer.newBatch();
    int taken = 0;
    int count = 0;
    for (Death death : nextBatch()) {
      if (!batch.draft.hasCapacity()) {
        break;
      }
      taken++;
      boolean isChanged =
          job.action() == BulkAction.RETRY_DEAD
              ? batch.retryDead(death.id())
              : batch.removeDead(death.id());
      count += isChanged ? 1 : 0;
    }
    boolean isLast = taken == selected.size() && !needsAnotherRound;
    batch.draft.put(PartitionKeys.JOB, job.advanced(count, isLast));
    Optional<Failure> refusal = batch.propose();
    if (refusal.isPresent()) {
      return refusal;
    }
    for (int i = 0; i < taken; i++) {
      passed = selected.removeFirst();
    }
    if (selected.isEmpty()) {
      unscanned = Optional.of(PartitionKeys.DEAD);
      needsAnotherRound = false;
    }
    return Optional.empty();
  }
}
