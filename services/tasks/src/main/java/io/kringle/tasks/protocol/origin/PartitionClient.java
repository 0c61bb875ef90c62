package io.kringle.tasks.protocol.origin;

import io.kringle.common.Callbacks;
import io.kringle.common.Result;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ServiceClient;
import io.kringle.ring.Message;
import io.kringle.ring.World;
import io.kringle.tasks.messages.QueueItem;
import io.kringle.tasks.messages.QueueMessage;
import io.kringle.tasks.protocol.support.Partitions;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Sends requests to the leaders of one or all partitions of a queue. */
public record PartitionClient(World world, ServiceClient client) {

  /** Completes a call that needs no request, in a later step like any other. */
  public <T> void later(Consumer<Result<T>> done, Result<T> result) {
    world.after(Duration.ZERO, () -> done.accept(result));
  }

  public <R extends Message> void request(
      String queue, int partition, LeaderRequest<R> request, Consumer<Result<R>> done) {
    client.call(Partitions.collection(queue, partition), request, done);
  }

  public void layout(String queue, Consumer<Result<QueueItem.Layout>> done) {
    request(queue, 0, new QueueMessage.GetLayout(queue), done);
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
    Callbacks.<Integer, Result<R>>gather(
        IntStream.range(0, partitions).boxed().toList(),
        (partition, reply) -> {
          if (partition == 0) {
            reply.accept(Result.ok(first));
          } else {
            request(queue, partition, request, reply);
          }
        },
        replies -> done.accept(Result.all(replies)));
  }
}
