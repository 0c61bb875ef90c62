package io.kringle.leases.protocol;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.leases.messages.LeaseFields;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.service.CollectionContext;
import io.kringle.replication.service.Deliveries;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Partitions lease names into a fixed number of shards, and sends each request to the leader of its
 * shard. A fixed set lets all names of a shard share one token counter, so a released lease leaves
 * nothing behind.
 */
final class LeaseShards {

  /** The kind of the collections that hold leases. The number is persisted. */
  static final CollectionKind KIND = CollectionKind.LEASES;

  /** The collection of each shard. */
  static final List<Id> IDS =
      IntStream.range(0, LeaseFields.SHARDS)
          .mapToObj(shard -> KIND.collection("leases/" + shard))
          .toList();

  static final Duration TIMEOUT = Duration.ofSeconds(5);
  static final Duration RETRY_DELAY = Duration.ofMillis(100);

  /** A retry with less time could turn a definite failure into an unknown outcome. */
  private static final Duration MIN_ATTEMPT = Duration.ofSeconds(1);

  private static final Failure UNCONFIRMED =
      Failure.of(
          Failure.Kind.OUTCOME_UNKNOWN,
          "the release of the lease is not confirmed yet; this node keeps trying");

  private final CollectionContext node;
  private final Deliveries deliveries;

  LeaseShards(CollectionContext node) {
    this.node = node;
    deliveries = new Deliveries(node.world());
  }

  static int of(String name) {
    return Math.floorMod(Id.ofKey(name).low(), LeaseFields.SHARDS);
  }

  /** Sends a request. Retries within the timeout while the leader cannot accept changes. */
  void request(
      int shard, LeaseMessage request, Duration timeout, Consumer<Result<LeaseMessage>> done) {
    long deadline = node.world().now() + timeout.toNanos();
    node.collections()
        .request(
            IDS.get(shard),
            request,
            timeout,
            result -> {
              Duration left = Duration.ofNanos(deadline - node.world().now()).minus(RETRY_DELAY);
              if (isUnavailable(result) && left.compareTo(MIN_ATTEMPT) >= 0) {
                node.world().after(RETRY_DELAY, () -> request(shard, request, left, done));
              } else {
                done.accept(result.then(LeaseShards::unwrap));
              }
            });
  }

  /** Sends a request until it is confirmed. */
  void deliver(int shard, LeaseMessage request) {
    deliveries.deliver(IDS.get(shard), request, sender(shard, request), confirmed -> {});
  }

  /** Sends a release until it is confirmed, but reports to a caller within the timeout. */
  void deliver(int shard, LeaseMessage release, Consumer<Result<LeaseMessage>> done) {
    Deque<Consumer<Result<LeaseMessage>>> caller = new ArrayDeque<>(List.of(done));
    Timer timer =
        node.world().after(TIMEOUT, () -> caller.remove().accept(Result.failed(UNCONFIRMED)));
    deliveries.deliver(
        IDS.get(shard),
        release,
        sender(shard, release),
        result -> {
          if (!caller.isEmpty()) {
            timer.cancel();
            caller.remove().accept(result);
          }
        });
  }

  private Deliveries.Sender<LeaseMessage> sender(int shard, LeaseMessage request) {
    return (timeout, done) ->
        node.collections()
            .request(
                IDS.get(shard),
                request,
                timeout,
                result -> done.accept(result.then(LeaseShards::unwrap)));
  }

  Deliveries deliveries() {
    return deliveries;
  }

  private static boolean isUnavailable(Result<Message> result) {
    return result instanceof Result.Ok<Message> ok
        && ok.value() instanceof LeaseMessage.Denied denied
        && denied.kind() == Failure.Kind.UNAVAILABLE;
  }

  private static Result<LeaseMessage> unwrap(Message reply) {
    return reply instanceof LeaseMessage.Denied denied
        ? Result.failed(denied.kind(), denied.reason())
        : as(LeaseMessage.class, reply);
  }

  static <R> Result<R> as(Class<R> type, Message reply) {
    return type.isInstance(reply)
        ? Result.ok(type.cast(reply))
        : Result.failed(
            Failure.Kind.REFUSED,
            "unexpected response from the leader: " + reply.getClass().getSimpleName());
  }
}
