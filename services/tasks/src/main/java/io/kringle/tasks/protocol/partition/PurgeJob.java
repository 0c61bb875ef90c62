package io.kringle.tasks.protocol.partition;

import io.kringle.common.Failure;
import io.kringle.replication.service.CollectionView;
import io.kringle.tasks.messages.QueueItem;
import io.kringle.tasks.messages.TaskItem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Purges a queue partition: removes the waiting tasks added before the purge began, in key order.
 *
 * <p>No attempt starts during a purge, but one that ends may put a task behind the cursor: its own,
 * or the next of its lane. The scan is repeated until that has not happened.
 */
final class PurgeJob implements BulkJobs.Batches {
  private static final int MAX_BATCH_TASKS = 512;
  private static final int MAX_BATCH_BYTES = 2 << 20;
  private static final int READ_SIZE = 32;

  private final PartitionState partition;
  private final long cutoff;
  private String cursor = PartitionKeys.TASK;

  /** The last key that was removed from a lane; reading from there skips deleted entries. */
  private String laneCursor = "";

  private long requeuesAtStart;

  PurgeJob(PartitionState partition, QueueItem.Job job) {
    this.partition = partition;
    this.cutoff = job.cutoff();
    this.requeuesAtStart = partition.requeues;
  }

  @Override
  public Optional<Failure> next(QueueItem.Job job) {
    Batch batch = new Batch();
    boolean isAtEnd = batch.fill();
    boolean isDone = isAtEnd && partition.requeues == requeuesAtStart;
    batch.draft.put(PartitionKeys.JOB, job.advanced(batch.removed, isDone));
    Optional<Failure> refusal = partition.change(batch.draft, -batch.removed);
    if (refusal.isPresent()) {
      return refusal;
    }
    batch.positions.forEach(partition.fairQueue::remove);
    batch.promoted.forEach(partition::addWaiting);
    cursor = isAtEnd ? PartitionKeys.TASK : batch.from;
    laneCursor = batch.lastOfLane;
    if (isAtEnd) {
      requeuesAtStart = partition.requeues;
    }
    if (isDone) {
      partition.reloadQueues();
    }
    return refusal;
  }

  @Override
  public void prefetch() {
    new Batch().fill();
  }

  private boolean isOld(TaskItem.OpenTask task) {
    return !PartitionKeys.isNumberedWithin(task.id(), cutoff, partition.sequence());
  }

  /** One change, and its effects on memory if it is accepted. */
  private final class Batch {
    final CollectionView.WriteBatch draft = partition.items.batch();
    final List<String> positions = new ArrayList<>();
    final Map<String, TaskItem.OpenTask> promoted = new LinkedHashMap<>();
    String from = cursor;
    String lastOfLane = laneCursor;
    int removed;
    private int tasksRead;
    private long bytesRead;

    /** Returns whether the scan has reached the last task. */
    boolean fill() {
      while (!isFull()) {
        List<CollectionView.Found<TaskItem.OpenTask>> page =
            partition.items.from(TaskItem.OpenTask.class, PartitionKeys.TASK, from, READ_SIZE);
        for (CollectionView.Found<TaskItem.OpenTask> found : page) {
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
      return tasksRead >= MAX_BATCH_TASKS || bytesRead >= MAX_BATCH_BYTES || !draft.hasCapacity();
    }

    private void read(TaskItem.OpenTask task) {
      tasksRead++;
      bytesRead += task.task().body().size();
    }

    /** Removes a task unless it is running, after its lane; false if the batch is full first. */
    private boolean purge(String position, TaskItem.OpenTask task) {
      Optional<CollectionView.Found<TaskItem.OpenTask>> next = Optional.empty();
      boolean hasMore = !task.task().lane().isEmpty();
      while (hasMore && next.isEmpty()) {
        List<CollectionView.Found<TaskItem.OpenTask>> page =
            partition.lanes.followers(task, lastOfLane, READ_SIZE);
        hasMore = page.size() == READ_SIZE;
        next = page.stream().filter(follower -> !isOld(follower.item())).findFirst();
        for (CollectionView.Found<TaskItem.OpenTask> follower :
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
      if (!partition.isClaimed(position)) {
        draft.remove(PartitionKeys.TASK + position);
        if (!task.id().equals(position)) {
          draft.remove(PartitionKeys.MOVED + task.id());
        }
        positions.add(position);
        forget(task);
        partition.lanes.pass(draft, task, next).ifPresent(first -> promoted.put(first.id(), first));
      }
      return true;
    }

    private void forget(TaskItem.OpenTask task) {
      PartitionKeys.unique(task.task()).ifPresent(draft::remove);
      removed++;
    }
  }
}
