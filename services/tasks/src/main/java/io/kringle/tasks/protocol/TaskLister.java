package io.kringle.tasks.protocol;

import io.kringle.TaskFilter;
import io.kringle.ring.Result;
import io.kringle.tasks.TaskQueues;
import io.kringle.tasks.internal.Shards;
import io.kringle.tasks.internal.origin.ShardClient;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Lists tasks of one shard after the other, until there are enough. */
final class TaskLister {
  private final ShardClient requests;
  private final String queue;
  private final TaskFilter kind;
  private final int max;
  private final Consumer<Result<List<TaskQueues.Status>>> done;
  private final List<TaskQueues.Status> listed = new ArrayList<>();

  TaskLister(
      ShardClient requests,
      String queue,
      TaskFilter kind,
      int max,
      Consumer<Result<List<TaskQueues.Status>>> done) {
    this.requests = requests;
    this.queue = queue;
    this.kind = kind;
    this.max = max;
    this.done = done;
  }

  /** Lists what comes behind a task; from the first on if the id is empty. */
  void goOn(String after) {
    requests.layout(
        queue,
        result -> {
          if (!(result instanceof Result.Ok<TaskItem.Layout> layout)) {
            done.accept(result.map(none -> List.of()));
          } else if (after.isEmpty()) {
            ask(0, layout.value().partitions(), "");
          } else {
            ask(Shards.of(after), layout.value().partitions(), Shards.inner(after));
          }
        });
  }

  private void ask(int shard, int partitions, String after) {
    if (shard >= partitions || listed.size() >= max) {
      done.accept(Result.ok(List.copyOf(listed)));
      return;
    }
    requests.one(
        queue,
        shard,
        new TaskMessage.ListTasks(kind, after, max - listed.size()),
        TaskMessage.Listed.class,
        result -> {
          if (result instanceof Result.Ok<TaskMessage.Listed> ok) {
            ok.value()
                .each()
                .forEach(task -> listed.add(status(Shards.outer(shard, task.id()), task)));
            ask(shard + 1, partitions, "");
          } else {
            done.accept(result.map(none -> List.of()));
          }
        });
  }

  static TaskQueues.Status status(String id, TaskMessage.Described task) {
    return new TaskQueues.Status(
        id,
        task.state(),
        task.attempt(),
        task.attempts(),
        task.reason(),
        task.result(),
        task.body());
  }
}
