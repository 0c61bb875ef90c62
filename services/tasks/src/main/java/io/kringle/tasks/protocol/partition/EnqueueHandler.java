package io.kringle.tasks.protocol.partition;

import io.kringle.common.Deduplication;
import io.kringle.common.Failure;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.replication.OutboxPosition;
import io.kringle.replication.service.CollectionView.WriteBatch;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskItem.OpenTask;
import io.kringle.tasks.messages.TaskItem.Pointer;
import io.kringle.tasks.messages.TaskItem.SenderCursor;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.messages.TaskMessage.Accepted;
import io.kringle.tasks.messages.TaskMessage.Enqueue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Adds new tasks to a queue partition. */
record EnqueueHandler(PartitionState partition, TaskCompleter completer) {

  Result<TaskMessage.EnqueueResponse> add(Enqueue request) {
    // A deletion ends the layout. The producer fails the tasks unless it finds a newer one.
    if (partition.isDeleting()
        || request.generation() < partition.metadata().layout().generation()) {
      return Result.ok(new TaskMessage.StaleLayout());
    }
    partition.named(request.queue());
    long now = partition.now();
    request.tasks().forEach(this::expireKeyHolder);
    WriteBatch draft = partition.items.batch();
    draft.markAddsData();
    Map<String, OpenTask> waiting = new LinkedHashMap<>();
    List<Accepted> accepted = new ArrayList<>();
    Map<Integer, RequestKey> keys = request.keysByIndex();
    int[] added = {0};
    for (TaskMessage.NewTask task : request.tasks()) {
      Optional<OutboxPosition> position =
          OutboxPosition.InBatch.find(request.positions(), accepted.size());
      Supplier<Accepted> add =
          () -> {
            Accepted result = accept(task, position.isEmpty(), now, draft, waiting);
            added[0] += result.isNew() && !result.equals(Accepted.KEY_USED) ? 1 : 0;
            return result;
          };
      RequestKey key = keys.get(accepted.size());
      accepted.add(
          position
              .map(from -> once(from, now, draft, add))
              .orElseGet(() -> key == null ? add.get() : once(key, now, draft, add)));
    }
    // The repetition of an accepted task adds nothing, and still gets its id.
    Optional<Failure> full = partition.dead.refusal();
    if (full.isPresent() && added[0] > 0) {
      return Result.failed(full.get());
    }
    Result<TaskMessage.EnqueueResponse> result =
        partition.change(
            draft, partition.metadata().plusOpen(added[0]), new TaskMessage.Enqueued(accepted));
    if (result.isOk()) {
      waiting.forEach(partition::addWaiting);
    }
    return result;
  }

  /** Adds a task from an outbox, unless the cursor of its sender has passed it. */
  private Accepted once(
      OutboxPosition position, long now, WriteBatch draft, Supplier<Accepted> add) {
    String key = PartitionKeys.sender(position);
    Optional<SenderCursor> known = partition.items.find(SenderCursor.class, key, draft);
    return switch (known
        .map(sender -> position.after(sender.cursor()))
        .orElse(OutboxPosition.Verdict.NEW)) {
      case DUPLICATE -> new Accepted(known.orElseThrow().task(), false);
      case STALE -> Accepted.STALE;
      case NEW -> {
        Accepted added = add.get();
        long expires = now + OutboxPosition.CURSOR_LIFETIME.toMillis();
        draft.put(key, new SenderCursor(position.cursor(), added.id(), expires));
        yield added;
      }
    };
  }

  /** Adds a task unless its idempotency key has a receipt. */
  private Accepted once(RequestKey key, long now, WriteBatch draft, Supplier<Accepted> add) {
    String item = PartitionKeys.receipt(key);
    Optional<TaskItem.EnqueueReceipt> known =
        partition.expiring.find(item, draft).map(TaskItem.EnqueueReceipt.class::cast);
    if (known.isPresent()) {
      return known.get().fingerprint() == key.fingerprint()
          ? known.get().result()
          : Accepted.KEY_USED;
    }
    Accepted result = add.get();
    long expires = now + Deduplication.MIN_WINDOW.toMillis();
    partition.expiring.put(
        draft, item, new TaskItem.EnqueueReceipt(key.fingerprint(), result, expires));
    return result;
  }

  /** Makes the dry run of {@link #expireKeyHolder}. */
  void prefetchKeyHolders(Enqueue request) {
    completer.prefetchDrops(
        request.tasks().stream().flatMap(task -> lateKeyHolder(task).stream()).toList());
  }

  /** Releases the unique key of an expired task that {@link TaskExpiry} has not reached yet. */
  private void expireKeyHolder(TaskMessage.NewTask task) {
    lateKeyHolder(task).ifPresent(completer::expire);
  }

  private Optional<String> lateKeyHolder(TaskMessage.NewTask task) {
    return PartitionKeys.unique(task)
        .flatMap(key -> partition.items.find(Pointer.class, key))
        .map(Pointer::to)
        .filter(id -> !partition.attempts.containsKey(id))
        .filter(id ->
            partition
                .waiting(id)
                .filter(holder -> partition.isLate(partition.positionOf(id).orElse(id), holder))
                .isPresent());
  }

  /**
   * Adds a task to the batch unless its unique key is taken.
   *
   * @param hasCaller whether anybody could be told that another task has its unique key
   * @param waiting receives the task unless it has to wait behind another in its lane
   */
  private Accepted accept(
      TaskMessage.NewTask task,
      boolean hasCaller,
      long now,
      WriteBatch draft,
      Map<String, OpenTask> waiting) {
    Optional<String> unique = PartitionKeys.unique(task);
    long fingerprint = unique.isPresent() ? task.fingerprint() : RequestKey.UNCHECKED;
    Optional<Pointer> earlier =
        unique.flatMap(key -> partition.items.find(Pointer.class, key, draft));
    if (earlier.isPresent()) {
      return hasCaller && RequestKey.differ(earlier.get().fingerprint(), fingerprint)
          ? Accepted.KEY_USED
          : new Accepted(earlier.get().to(), false);
    }
    String position = partition.firstPosition(task);
    long due = now + Math.max(0, partition.untilDue(position));
    long expires = task.expireAfter() == 0 ? 0 : due + task.expireAfter();
    OpenTask fresh = OpenTask.fresh(position, task, expires, partition.wallClock());
    unique.ifPresent(key -> draft.put(key, new Pointer(position, fingerprint)));
    if (partition.enterLane(draft, fresh)) {
      draft.put(PartitionKeys.TASK + position, fresh);
      waiting.put(position, fresh);
    }
    return new Accepted(position, true);
  }
}
