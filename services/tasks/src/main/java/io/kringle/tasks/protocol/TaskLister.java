package io.kringle.tasks.protocol;

import io.kringle.TaskFilter;
import io.kringle.TaskStatus;
import io.kringle.common.Async;
import io.kringle.common.Bytes;
import io.kringle.node.spi.Envelope;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.origin.PartitionClient;
import io.kringle.tasks.protocol.support.Partitions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Collects one page of a queue's task listing, reading its partitions in order. */
record TaskLister(PartitionClient requests, String queue, TaskFilter kind, int max) {

  /** Starts in a partition, after a task of it unless the id is empty. */
  Async<List<TaskStatus>> from(int partition, String after) {
    return requests
        .layout(queue)
        .then(layout -> list(partition, layout.partitions(), after, new ArrayList<>()));
  }

  private Async<List<TaskStatus>> list(
      int partition, int partitions, String after, List<TaskStatus> listed) {
    if (partition >= partitions || listed.size() >= max) {
      return Async.of(List.copyOf(listed));
    }
    Async<TaskMessage.TaskPage> read =
        requests.request(
            queue, partition, new TaskMessage.ListTasks(queue, kind, after, max - listed.size()));
    return read.then(page -> {
      for (TaskMessage.TaskInfo task : page.tasks()) {
        listed.add(status(Partitions.externalId(partition, task.id()), task));
      }
      return list(partition + 1, partitions, "", listed);
    });
  }

  static TaskStatus status(String id, TaskMessage.TaskInfo task) {
    return new TaskStatus(
        id,
        task.state(),
        task.attempt(),
        task.attempts(),
        task.reason(),
        task.result().map(Bytes::array),
        task.body().map(body -> Envelope.open(body).payload()),
        Envelope.headers(task.headers()),
        Instant.ofEpochMilli(task.history().enqueued()),
        Optional.of(task.history().ended()).filter(time -> time != 0).map(Instant::ofEpochMilli),
        task.history().worker());
  }
}
