package io.kringle.tasks.protocol.origin;

import io.kringle.common.Async;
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
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Sends requests to the leaders of one or all partitions of a queue. */
public record PartitionClient(World world, ServiceClient client) {

  /** Completes a call that needs no request, in a later step like any other. */
  public <T> void later(Consumer<Result<T>> done, Result<T> result) {
    world.after(Duration.ZERO, () -> done.accept(result));
  }

  public <R extends Message> Async<R> request(
      String queue, int partition, LeaderRequest<R> request) {
    return done -> client.call(Partitions.collection(queue, partition), request, done);
  }

  public Async<QueueItem.Layout> layout(String queue) {
    return request(queue, 0, new QueueMessage.GetLayout(queue));
  }

  /**
   * Sends a request to all partitions, and fails if any does not respond. The layout is read after
   * the first partition has responded, so a request that creates the queue has fixed it.
   */
  public <R extends Message> Async<List<R>> requestAll(String queue, LeaderRequest<R> request) {
    return request(queue, 0, request)
        .then(first -> layout(queue).then(all -> others(queue, all.partitions(), request, first)));
  }

  private <R extends Message> Async<List<R>> others(
      String queue, int partitions, LeaderRequest<R> request, R first) {
    IntFunction<Async<R>> response =
        partition -> partition == 0 ? Async.of(first) : request(queue, partition, request);
    return done ->
        Callbacks.<Integer, Result<R>>gather(
            IntStream.range(0, partitions).boxed().toList(),
            (partition, reply) -> response.apply(partition).start(reply),
            replies -> done.accept(Result.all(replies)));
  }
}
