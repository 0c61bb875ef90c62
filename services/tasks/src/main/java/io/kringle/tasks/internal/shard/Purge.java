package io.kringle.tasks.internal.shard;

import io.kringle.replication.collection.CollectionView;
import io.kringle.ring.Failure;
import io.kringle.tasks.messages.TaskItem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Removes the waiting tasks that were added before a job started, in the order of their places.
 *
 * <p>No attempt starts during a purge, but one that ends may put a task behind the cursor: its own,
 * or the next of its lane. The scan is repeated until that has not happened.
 */
final class Purge implements Jobs.Batches {
  private static final int MAX_BATCH_TASKS = 512;
  private static final int MAX_BATCH_BYTES = 2 << 20;
  private static final int READ_SIZE = 32;

  private final Shard shard;
  private final long cutoff;

  /** The key at which the scan continues. */
  private String cursor = ShardKeys.TASK;

  /** The last key that was removed from a lane; reading from there skips deleted entries. */
  private String laneCursor = "";

  private long requeuesAtStart;

  Purge(Shard shard, TaskItem.Job job) {
    this.shard = shard;
    this.cutoff = job.cutoff();
    this.requeuesAtStart = shard.requeues;
  }

  @Override
  public Optional<Failure> next(TaskItem.Job job) {
    Batch batch = new Batch();
    boolean isAtEnd = batch.fill();
    boolean isDone = isAtEnd && shard.requeues == requeuesAtStart;
    Jobs.record(batch.draft, job.advanced(batch.removed, isDone));
    Optional<Failure> refusal = shard.change(batch.draft, -batch.removed);
    if (refusal.isPresent()) {
      return refusal;
    }
    batch.places.forEach(shard.lines::remove);
    batch.promoted.forEach(shard.lines::add);
    cursor = isAtEnd ? ShardKeys.TASK : batch.from;
    laneCursor = batch.lastOfLane;
    if (isAtEnd) {
      requeuesAtStart = shard.requeues;
    }
    if (isDone) {
      shard.reloadLines();
    }
    return refusal;
  }

  private boolean isOld(TaskItem.Waiting task) {
    return !ShardKeys.isNumberedWithin(task.id(), cutoff, shard.sequence());
  }

  /** One change, and its effects on memory if it is accepted. */
  private final class Batch {
    final CollectionView.WriteBatch draft = shard.items.draft();
    final List<String> places = new ArrayList<>();
    final Map<String, TaskItem.Waiting> promoted = new LinkedHashMap<>();
    String from = cursor;
    String lastOfLane = laneCursor;
    int removed;
    private int tasksRead;
    private long bytesRead;

    /** Returns whether the scan has reached the last task. */
    boolean fill() {
      while (!isFull()) {
        List<CollectionView.Found<TaskItem.Waiting>> page =
            shard.items.from(TaskItem.Waiting.class, ShardKeys.TASK, from, READ_SIZE);
        for (CollectionView.Found<TaskItem.Waiting> found : page) {
          if (isFull() || (isOld(found.item()) && !purge(found.key().substring(1), found.item()))) {
            return false;
          }
          read(found.item());
          from = found.key() + "0";
        }
        if (page.size() < READ_SIZE) {
          return true;
        }
      }
      return false;
    }

    private boolean isFull() {
      return tasksRead >= MAX_BATCH_TASKS || bytesRead >= MAX_BATCH_BYTES || !draft.hasRoom();
    }

    private void read(TaskItem.Waiting task) {
      tasksRead++;
      bytesRead += task.task().body().size();
    }

    /** Removes a task unless it is running, after its lane; false if the batch is full first. */
    private boolean purge(String place, TaskItem.Waiting task) {
      Optional<CollectionView.Found<TaskItem.Waiting>> next = Optional.empty();
      boolean hasMore = !task.task().lane().isEmpty();
      while (hasMore && next.isEmpty()) {
        List<CollectionView.Found<TaskItem.Waiting>> page =
            shard.lanes.followers(task, lastOfLane, READ_SIZE);
        hasMore = page.size() == READ_SIZE;
        next = page.stream().filter(follower -> !isOld(follower.item())).findFirst();
        for (CollectionView.Found<TaskItem.Waiting> follower :
            page.stream().takeWhile(each -> isOld(each.item())).toList()) {
          if (isFull()) {
            return false;
          }
          read(follower.item());
          Lanes.remove(draft, follower);
          forget(follower.item());
          lastOfLane = follower.key();
        }
      }
      if (!shard.isClaimed(place)) {
        draft.remove(ShardKeys.TASK + place);
        if (!task.id().equals(place)) {
          draft.remove(ShardKeys.MOVED + task.id());
        }
        places.add(place);
        forget(task);
        shard.lanes.pass(draft, task, next).ifPresent(first -> promoted.put(first.id(), first));
      }
      return true;
    }

    private void forget(TaskItem.Waiting task) {
      ShardKeys.unique(task.task()).ifPresent(draft::remove);
      removed++;
    }
  }
}
