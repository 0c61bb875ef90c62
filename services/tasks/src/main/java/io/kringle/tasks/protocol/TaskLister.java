package io.kringle.tasks.protocol;

import io.kringle.TaskFilter;
import io.kringle.TaskStatus;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.origin.PartitionClient;
import io.kringle.tasks.protocol.support.Partitions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Collects one page of a queue's task listing, reading its partitions in order. */
record TaskLister(
    PartitionClient requests,
    String queue,
    TaskFilter kind,
    int max,
    Consumer<Result<List<TaskStatus>>> done) {

  /** Starts in a partition, after a task of it unless the id is empty. */
  void start(int partition, String after) {
    requests.layout(
        queue,
        result ->
            result.proceed(
                done, layout -> list(partition, layout.partitions(), after, new ArrayList<>())));
  }

  private void list(int partition, int partitions, String after, List<TaskStatus> listed) {
    if (partition >= partitions || listed.size() >= max) {
      done.accept(Result.ok(List.copyOf(listed)));
      return;
    }
    Consumer<TaskMessage.TaskPage> next =
        page -> {
          for (TaskMessage.TaskInfo task : page.tasks()) {
            listed.add(status(Partitions.externalId(partition, task.id()), task));
          }
          list(partition + 1, partitions, "", listed);
        };
    TaskMessage.ListTasks request =
        new TaskMessage.ListTasks(queue, kind, after, max - listed.size());
    requests.request(queue, partition, request, result -> result.proceed(done, next));
  }

  static TaskStatus status(String id, TaskMessage.TaskInfo task) {
    return new TaskStatus(
        id,
        task.state(),
        task.attempt(),
        task.attempts(),
        task.reason(),
        task.result().map(Bytes::array),
        task.body().map(Bytes::array));
  }
}
