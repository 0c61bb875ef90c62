package io.kringle.replication.collection;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Repeats requests to the leaders of collections until they are confirmed, however long an outage
 * lasts. It serves cleanup, which others wait for although its caller has left. Requests must be
 * small and idempotent, and may overtake each other. Call it within a step of the node.
 *
 * @param <R> the type of the responses
 */
public final class Deliveries<R> {

  /** The maximum number of unconfirmed requests. */
  static final int MAX_PENDING = 16_384;

  /** The maximum number of requests in flight to one collection, which bounds the retry rate. */
  static final int WINDOW = 16;

  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  private final CollectionContext node;
  private final Function<Message, Result<R>> decode;
  private final Set<Delivery> pending = new LinkedHashSet<>();

  /** Invariant: a collection has a lane if and only if one of its requests is pending. */
  private final Map<Id, Lane> lanes = new HashMap<>();

  private final List<Runnable> idleListeners = new ArrayList<>();

  private final class Delivery {
    final Id collection;
    final Message request;
    final Consumer<Result<R>> done;

    Delivery(Id collection, Message request, Consumer<Result<R>> done) {
      this.collection = collection;
      this.request = request;
      this.done = done;
    }
  }

  private final class Lane {
    final Deque<Delivery> waiting = new ArrayDeque<>();
    int inFlight;
  }

  /** Creates an instance; {@code decode} turns a leader's rejection into a failure. */
  public Deliveries(CollectionContext node, Function<Message, Result<R>> decode) {
    this.node = node;
    this.decode = decode;
  }

  /**
   * Sends a request until a leader answers it. Beyond the limit, a request is sent only once.
   *
   * @param done called at most once, in a later step: with the response, with a failure that a
   *     retry cannot change, or with the failure of a request that was sent only once
   */
  public void deliver(Id collection, Message request, Consumer<Result<R>> done) {
    Delivery delivery = new Delivery(collection, request, done);
    if (pending.size() >= MAX_PENDING) {
      send(delivery, done);
      return;
    }
    pending.add(delivery);
    Lane lane = lanes.computeIfAbsent(collection, none -> new Lane());
    lane.waiting.add(delivery);
    advance(collection, lane);
  }

  private void advance(Id collection, Lane lane) {
    while (lane.inFlight < WINDOW && !lane.waiting.isEmpty()) {
      Delivery next = lane.waiting.remove();
      lane.inFlight++;
      send(next, result -> onResult(lane, next, result));
    }
    if (lane.inFlight == 0) {
      lanes.remove(collection);
    }
  }

  private void send(Delivery delivery, Consumer<Result<R>> done) {
    node.collections()
        .request(
            delivery.collection,
            delivery.request,
            ATTEMPT_TIMEOUT,
            result -> done.accept(result.then(decode)));
  }

  private void onResult(Lane lane, Delivery delivery, Result<R> result) {
    if (result instanceof Result.Failed<R> failed && isTransient(failed.failure())) {
      node.world()
          .after(
              RETRY_DELAY,
              () -> {
                lane.inFlight--;
                lane.waiting.add(delivery);
                advance(delivery.collection, lane);
              });
      return;
    }
    pending.remove(delivery);
    lane.inFlight--;
    advance(delivery.collection, lane);
    delivery.done.accept(result);
    while (pending.isEmpty() && !idleListeners.isEmpty()) {
      idleListeners.remove(0).run();
    }
  }

  private static boolean isTransient(Failure failure) {
    return switch (failure.kind()) {
      case UNAVAILABLE, OUTCOME_UNKNOWN, OVERLOADED, TIMEOUT -> true;
      default -> false;
    };
  }

  /** Runs an action once: as soon as all requests are confirmed, or after the timeout. */
  public void whenIdle(Duration timeout, Runnable action) {
    if (pending.isEmpty()) {
      action.run();
      return;
    }
    idleListeners.add(action);
    node.world()
        .after(
            timeout,
            () -> {
              if (idleListeners.remove(action)) {
                action.run();
              }
            });
  }

  /** Visits the unconfirmed requests, so that a restarted instance of the node can repeat them. */
  public void forEachPending(BiConsumer<Id, Message> visitor) {
    pending.forEach(each -> visitor.accept(each.collection, each.request));
  }
}
