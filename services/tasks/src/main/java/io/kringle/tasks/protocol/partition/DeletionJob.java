package io.kringle.tasks.protocol.partition;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.EncodedItem;
import io.kringle.tasks.messages.QueueItem;
import io.kringle.tasks.messages.QueueMessage;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.support.Partitions;
import java.util.List;
import java.util.Optional;

/**
 * Empties one partition of a queue that is being deleted. The first partition also deletes the
 * others and finishes last, so the queue cannot be created again while any of them has old tasks.
 *
 * <p>The metadata and the job remain as a tombstone. They keep the generation that fences producers
 * with the old layout, and the sequence numbers that prevent the reuse of task ids and the replay
 * of jobs. The receipts of commands remain until they expire, so that no retry adds a task twice.
 */
final class DeletionJob implements BulkJobs.Batches {
  private static final int MAX_BATCH_ITEMS = 1_024;
  private static final int PAGE_BYTES = 128 * 1024;
  private static final int MAX_BATCH_PAGES = 8;

  private final PartitionState partition;
  private final QueueItem.Layout layout;
  private final boolean isFirst;
  private String cursor = "";
  private boolean isEmpty;

  /** The number of other partitions that have not confirmed their deletion. */
  private int remaining;

  private String lastFailure = "";
  private boolean hasAsked;

  /** Whether another partition has responded since the last batch. */
  private boolean hasHeard;

  DeletionJob(PartitionState partition) {
    this.partition = partition;
    this.layout = partition.metadata().layout();
    this.isFirst = partition.number() == 0;
    this.remaining = layout.partitions() - 1;
  }

  @Override
  public Optional<Failure> next(QueueItem.Job job) {
    if (!hasAsked) {
      hasAsked = true;
      for (int number = 1; number < layout.partitions(); number++) {
        ask(number);
      }
    }
    if (!isEmpty) {
      return removeBatch();
    }
    if (remaining > 0) {
      return Optional.of(
          Failure.of(
              Failure.Kind.UNAVAILABLE, "a partition of the queue does not respond" + lastFailure));
    }
    CollectionView.WriteBatch draft = partition.items.batch();
    draft.put(PartitionKeys.JOB, job.advanced(1, true));
    // The other partitions were fenced when their deletion started.
    return partition.change(draft, partition.metadata().deleted(isFirst ? layout.next(1) : layout));
  }

  @Override
  public boolean isProgressingElsewhere() {
    boolean had = hasHeard;
    hasHeard = false;
    return had;
  }

  @Override
  public void prefetch() {
    if (!isEmpty) {
      partition.context.stored().page(cursor, MAX_BATCH_PAGES * PAGE_BYTES);
    }
  }

  /** Reads keys only, so that items of a newer release are removed too. */
  private Optional<Failure> removeBatch() {
    CollectionView.WriteBatch draft = partition.items.batch();
    String after = cursor;
    int items = 0;
    boolean isAtEnd = false;
    for (int pages = 0; pages < MAX_BATCH_PAGES && items < MAX_BATCH_ITEMS && !isAtEnd; pages++) {
      List<EncodedItem> page = partition.context.stored().page(after, PAGE_BYTES);
      isAtEnd = page.isEmpty();
      for (EncodedItem item : page.subList(0, Math.min(page.size(), MAX_BATCH_ITEMS - items))) {
        items++;
        after = item.key();
        if (!after.equals(PartitionKeys.METADATA) && !after.equals(PartitionKeys.JOB)) {
          draft.remove(after);
        }
      }
    }
    Optional<Failure> refusal = draft.isEmpty() ? Optional.empty() : partition.change(draft, 0);
    if (refusal.isEmpty()) {
      cursor = after;
      isEmpty = isAtEnd;
    }
    return refusal;
  }

  private void ask(int number) {
    String queue = partition.metadata().queue();
    partition.context.poll(
        Partitions.collection(queue, number),
        new QueueMessage.DeletePartition(queue, layout.generation() + 1),
        result -> onResponse(number, result));
  }

  private void onResponse(int number, Result<TaskMessage.Ack> result) {
    if (result instanceof Result.Ok<TaskMessage.Ack> ok) {
      hasHeard = true;
      if (ok.value().isApplied()) {
        remaining--;
        return;
      }
    }
    lastFailure = result.fold(any -> lastFailure, failure -> ": " + failure.message());
    ask(number);
  }
}
