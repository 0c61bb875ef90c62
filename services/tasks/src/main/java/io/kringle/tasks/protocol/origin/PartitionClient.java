package io.kringle.tasks.protocol.origin;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ServiceClient;
import io.kringle.ring.Message;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.support.Partitions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Sends requests to the leaders of one or all partitions of a queue. */
public final class PartitionClient {
  final ServiceClient client;

  public PartitionClient(ServiceClient client) {
    this.client = client;
  }

  public <R extends Message> void request(
      String queue, int partition, LeaderRequest<R> request, Consumer<Result<R>> done) {
    client.call(Partitions.collection(queue, partition), request, done);
  }

  public void layout(String queue, Consumer<Result<TaskItem.Layout>> done) {
    request(
        queue,
        0,
        new TaskMessage.GetLayout(),
        result -> done.accept(result.map(TaskMessage.CurrentLayout::layout)));
  }

  /**
   * Sends a request to all partitions, and fails if any does not respond. The layout is read after
   * the first partition has responded, so a request that creates the queue has fixed it.
   */
  public <R extends Message> void requestAll(
      String queue, LeaderRequest<R> request, Consumer<Result<List<R>>> done) {
    Consumer<R> next =
        first ->
            layout(
                queue,
                read ->
                    read.proceed(
                        done, layout -> others(queue, layout.partitions(), request, first, done)));
    request(queue, 0, request, result -> result.proceed(done, next));
  }

  private <R extends Message> void others(
      String queue,
      int partitions,
      LeaderRequest<R> request,
      R first,
      Consumer<Result<List<R>>> done) {
    List<R> replies = new ArrayList<>();
    List<Failure> failures = new ArrayList<>();
    Consumer<Result<R>> collect =
        result -> {
          result.fold(replies::add, failures::add);
          if (replies.size() + failures.size() == partitions) {
            done.accept(failures.isEmpty() ? Result.ok(replies) : Result.failed(failures.get(0)));
          }
        };
    collect.accept(Result.ok(first));
    for (int partition = 1; partition < partitions; partition++) {
      request(queue, partition, request, collect);
    }
  }
}
