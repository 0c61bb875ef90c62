package io.kringle.tasks.protocol.origin;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.service.CollectionContext;
import io.kringle.ring.Message;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.support.Partitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Sends requests to the leaders of one or all partitions of a queue. */
public final class PartitionClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final CollectionContext node;

  public PartitionClient(CollectionContext node) {
    this.node = node;
  }

  public <R extends TaskMessage> void request(
      String queue, int partition, TaskMessage request, Class<R> type, Consumer<Result<R>> done) {
    node.collections()
        .request(
            Partitions.collection(queue, partition),
            request,
            TIMEOUT,
            result -> done.accept(result.then(reply -> as(type, reply))));
  }

  private static <R extends TaskMessage> Result<R> as(Class<R> type, Message reply) {
    return type.isInstance(reply) ? Result.ok(type.cast(reply)) : unexpected(reply);
  }

  /** Converts a rejection, or any other unexpected response, to a failure. */
  static <R> Result<R> unexpected(Message reply) {
    return reply instanceof TaskMessage.Rejected rejected
        ? Result.failed(rejected.kind(), rejected.reason())
        : Result.failed(Failure.Kind.REFUSED, "unexpected response from the queue: " + reply);
  }

  public void layout(String queue, Consumer<Result<TaskItem.Layout>> done) {
    request(
        queue,
        0,
        new TaskMessage.GetLayout(),
        TaskMessage.CurrentLayout.class,
        result -> done.accept(result.map(TaskMessage.CurrentLayout::layout)));
  }

  /**
   * Sends a request to all partitions, and fails if any does not respond. The layout is read after
   * the first partition has responded, so a request that creates the queue has fixed it.
   */
  public <R extends TaskMessage> void requestAll(
      String queue, TaskMessage request, Class<R> type, Consumer<Result<List<R>>> done) {
    Consumer<R> next =
        first ->
            layout(
                queue,
                read ->
                    read.proceed(
                        done,
                        layout -> others(queue, layout.partitions(), request, type, first, done)));
    request(queue, 0, request, type, result -> result.proceed(done, next));
  }

  private <R extends TaskMessage> void others(
      String queue,
      int partitions,
      TaskMessage request,
      Class<R> type,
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
      request(queue, partition, request, type, collect);
    }
  }
}
