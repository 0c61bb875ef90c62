package io.kringle.tasks.internal.shard;

import io.kringle.replication.ItemCollections;
import io.kringle.replication.collection.CollectionView;
import io.kringle.ring.Failure;
import io.kringle.ring.Message;
import io.kringle.ring.Result;
import io.kringle.tasks.internal.Shards;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Removes everything from a partition. The first partition also has the others deleted, and
 * finishes last, so the queue cannot be created again while any of them has old tasks.
 *
 * <p>The tally and the job remain as a tombstone. They keep the generation that fences producers
 * with the old layout, and the sequence numbers that prevent the reuse of task ids and the replay
 * of jobs. Producer sessions remain until they expire, so that no retry adds a task twice.
 */
final class Deletion implements Jobs.Batches {
  private static final int MAX_BATCH_ITEMS = 1_024;
  private static final int PAGE_BYTES = 128 * 1024;
  private static final int MAX_BATCH_PAGES = 8;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration POLL_DELAY = Duration.ofMillis(20);

  private final Shard shard;
  private final TaskItem.Layout layout;
  private final boolean isFirst;
  private String cursor = "";
  private boolean isEmpty;

  /** The number of other partitions that have not confirmed their deletion. */
  private int remaining;

  private boolean hasAsked;
  private boolean isCancelled;

  /** Whether another partition has responded since the last batch. */
  private boolean hasHeard;

  Deletion(Shard shard) {
    this.shard = shard;
    this.layout = shard.tally().layout();
    this.isFirst = Shards.ofCollection(shard.tally().queue(), shard.collection) == 0;
    this.remaining = layout.partitions() - 1;
  }

  @Override
  public Optional<Failure> next(TaskItem.Job job) {
    if (!hasAsked) {
      hasAsked = true;
      for (int partition = 1; partition < layout.partitions(); partition++) {
        ask(partition);
      }
    }
    if (!isEmpty) {
      return removeBatch();
    }
    if (remaining > 0) {
      return Optional.of(
          Failure.of(Failure.Kind.UNAVAILABLE, "a partition of the queue does not respond"));
    }
    CollectionView.WriteBatch draft = shard.items.draft();
    Jobs.record(draft, job.advanced(1, true));
    // The other partitions were fenced when their deletion started.
    return shard.change(draft, shard.tally().deleted(isFirst ? layout.next(1) : layout));
  }

  @Override
  public boolean isProgressingElsewhere() {
    boolean had = hasHeard;
    hasHeard = false;
    return had;
  }

  /** Reads keys only, so that items of a newer release are removed too. */
  private Optional<Failure> removeBatch() {
    CollectionView.WriteBatch draft = shard.items.draft();
    String after = cursor;
    int items = 0;
    boolean isAtEnd = false;
    for (int pages = 0; pages < MAX_BATCH_PAGES && items < MAX_BATCH_ITEMS && !isAtEnd; pages++) {
      List<ItemCollections.Item> page =
          shard.node.collections().items(shard.collection, after, PAGE_BYTES);
      isAtEnd = page.isEmpty();
      for (ItemCollections.Item item :
          page.subList(0, Math.min(page.size(), MAX_BATCH_ITEMS - items))) {
        items++;
        after = item.key();
        if (!after.equals(ShardKeys.TALLY)
            && !after.equals(ShardKeys.JOB)
            && !after.startsWith(ShardKeys.SESSION)) {
          draft.remove(after);
        }
      }
    }
    Optional<Failure> refusal = draft.isEmpty() ? Optional.empty() : shard.change(draft, 0);
    if (refusal.isEmpty()) {
      cursor = after;
      isEmpty = isAtEnd;
    }
    return refusal;
  }

  private void ask(int partition) {
    String queue = shard.tally().queue();
    Message request = new TaskMessage.DeletePartition(queue, layout.generation() + 1);
    shard
        .node
        .collections()
        .request(
            Shards.collection(queue, partition),
            request,
            TIMEOUT,
            result -> answered(partition, result));
  }

  private void answered(int partition, Result<Message> result) {
    if (result instanceof Result.Ok<Message> ok
        && ok.value() instanceof TaskMessage.Managed managed) {
      hasHeard = true;
      if (managed.isDone()) {
        remaining--;
        return;
      }
    }
    if (!isCancelled) {
      shard.node.world().after(POLL_DELAY, () -> ask(partition));
    }
  }

  @Override
  public void cancel() {
    isCancelled = true;
  }
}
