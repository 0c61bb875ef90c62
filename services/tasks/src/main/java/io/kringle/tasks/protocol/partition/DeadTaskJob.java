package io.kringle.tasks.protocol.partition;

import io.kringle.common.Failure;
import io.kringle.tasks.BulkAction;
import io.kringle.tasks.messages.QueueItem;
import java.util.List;
import java.util.Optional;

/**
 * Retries or removes the dead (permanently failed) tasks that a queue partition had when the job
 * started. A task that dies again meanwhile is later than the cutoff, so the job ends.
 */
final class DeadTaskJob implements BulkJobs.Batches {
  private static final int BATCH_SIZE = 256;

  /** More than the tasks that one batch can retry. */
  private static final int MAX_PREFETCH_BYTES = 1 << 20;

  private final PartitionState partition;
  private final TaskCompleter completer;
  private final List<String> ids;
  private int position;

  DeadTaskJob(PartitionState partition, TaskCompleter completer, QueueItem.Job job) {
    this.partition = partition;
    this.completer = completer;
    this.ids = completer.dead().idsUntil(job.cutoff());
  }

  @Override
  public void prefetch() {
    long bytes = 0;
    int end = Math.min(ids.size(), position + BATCH_SIZE);
    for (int i = position; i < end && bytes < MAX_PREFETCH_BYTES; i++) {
      bytes += partition.prefetchDead(ids.get(i));
    }
    completer.prefetchRetention(0);
  }

  @Override
  public Optional<Failure> next(QueueItem.Job job) {
    CompletionBatch batch = completer.newBatch();
    int end = position;
    int count = 0;
    while (end < Math.min(ids.size(), position + BATCH_SIZE) && batch.draft.hasCapacity()) {
      String id = ids.get(end++);
      count +=
          (job.action() == BulkAction.RETRY_DEAD ? batch.retryDead(id) : batch.removeDead(id))
              ? 1
              : 0;
    }
    batch.draft.put(PartitionKeys.JOB, job.advanced(count, end == ids.size()));
    Optional<Failure> refusal = batch.propose();
    if (refusal.isEmpty()) {
      position = end;
    }
    return refusal;
  }
}
