package io.kringle.tasks.protocol.origin;

import io.kringle.EnqueuedTask;
import io.kringle.common.Failure;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.replication.OutboxPosition;
import io.kringle.tasks.messages.QueueItem;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.support.Partitions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Routes this node's new tasks to the partitions of one queue. A task with a lane, a unique key or
 * a sender goes to the partition of that name; other tasks go to the partitions in turn, a batch at
 * a time.
 *
 * <p>The producer assumes the default layout until a partition rejects it as stale. It then holds
 * new tasks back, reads the layout from the first partition, and routes the rejected tasks again,
 * ahead of the held ones. So the tasks of one partition arrive in the order of the calls.
 */
final class QueueProducer {
  /** A batch of this size is worth a request of its own to the next partition. */
  private static final int BATCH_SIZE = 32;

  private final PartitionClient requests;
  private final String queue;
  private final List<EnqueueBatcher> partitions = new ArrayList<>();
  private final List<Pending> rejected = new ArrayList<>();
  private final List<Pending> held = new ArrayList<>();
  private QueueItem.Layout layout = QueueItem.Layout.DEFAULT;
  private boolean isRefreshing;
  private int turn;

  /** A task that is not acknowledged yet. */
  record Pending(
      TaskMessage.NewTask task,
      Optional<OutboxPosition> position,
      Optional<RequestKey> key,
      Submission submission,
      Consumer<Result<EnqueuedTask>> done) {}

  QueueProducer(PartitionClient requests, String queue) {
    this.requests = requests;
    this.queue = queue;
  }

  void add(Pending pending) {
    if (rejected.isEmpty()) {
      partition(route(pending)).add(pending);
    } else {
      held.add(pending);
    }
  }

  private int route(Pending pending) {
    int count = layout.partitions();
    if (count == 1) {
      return 0;
    }
    TaskMessage.NewTask task = pending.task();
    Optional<String> name =
        (task.lane().isEmpty() ? task.unique() : Optional.of(task.lane()))
            .or(() -> pending.position().map(position -> position.sender().toString()))
            .or(() -> pending.key().map(RequestKey::name));
    if (name.isPresent()) {
      return Partitions.ofName(name.get(), count);
    }
    int unsent = partition(turn % count).unsent();
    turn = (unsent == 0 || unsent >= BATCH_SIZE ? turn + 1 : turn) % count;
    return turn;
  }

  private EnqueueBatcher partition(int number) {
    while (partitions.size() <= number) {
      partitions.add(new EnqueueBatcher(requests, this, queue, partitions.size()));
    }
    return partitions.get(number);
  }

  long generation() {
    return layout.generation();
  }

  boolean isIdle() {
    return rejected.isEmpty() && partitions.stream().allMatch(EnqueueBatcher::isEmpty);
  }

  /** Takes back the tasks of a partition that has a newer layout; none of them was added. */
  void rejected(List<Pending> tasks) {
    rejected.addAll(tasks);
  }

  /** Refreshes a stale layout once no request that was routed by it is in flight. */
  void requestCompleted() {
    if (!rejected.isEmpty()
        && !isRefreshing
        && partitions.stream().allMatch(EnqueueBatcher::isEmpty)) {
      isRefreshing = true;
      requests.layout(queue).start(result -> refreshed(result.then(this::newer)));
    }
  }

  private Result<QueueItem.Layout> newer(QueueItem.Layout read) {
    return read.generation() > layout.generation()
        ? Result.ok(read)
        : Result.failed(Failure.Kind.UNAVAILABLE, "queue '" + queue + "' is being deleted");
  }

  private void refreshed(Result<QueueItem.Layout> result) {
    List<Pending> tasks = new ArrayList<>(rejected);
    tasks.addAll(held);
    rejected.clear();
    held.clear();
    isRefreshing = false;
    if (result instanceof Result.Ok<QueueItem.Layout> ok) {
      layout = ok.value();
      tasks.forEach(this::add);
    } else if (result instanceof Result.Failed<QueueItem.Layout> failed) {
      // Whatever became of the read, these tasks were certainly not added.
      Failure failure = Failure.of(Failure.Kind.UNAVAILABLE, failed.failure().message());
      tasks.forEach(task -> task.done().accept(Result.failed(failure)));
    }
  }
}
