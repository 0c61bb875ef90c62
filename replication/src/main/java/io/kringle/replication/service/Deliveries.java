package io.kringle.replication.service;

import io.kringle.common.Result;
import io.kringle.common.Window;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Repeats requests to replicated services until they are confirmed, however long an outage lasts.
 * It serves cleanup, which others wait for although its caller has left. Requests must be small and
 * idempotent, and may overtake each other. Call it within a step of the node.
 */
final class Deliveries {

  /** The maximum number of unconfirmed requests. */
  static final int MAX_PENDING = 16_384;

  /** The maximum number of requests in flight to one collection, which bounds the retry rate. */
  static final int WINDOW = 16;

  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  private final World world;
  private final Set<Delivery<?>> pending = new LinkedHashSet<>();

  /** Invariant: a collection has a window if and only if one of its requests is pending. */
  private final Map<Id, Window> windows = new HashMap<>();

  private final List<Runnable> idleListeners = new ArrayList<>();

  /**
   * Sends a request with a timeout.
   *
   * @param <R> the type of the response
   */
  interface Sender<R> {
    void send(Duration timeout, Consumer<Result<R>> done);
  }

  /** Equal requests are distinct deliveries, because each has a sender of its own. */
  private record Delivery<R>(
      Id collection, Message request, Sender<R> sender, Consumer<Result<R>> done) {}

  Deliveries(World world) {
    this.world = world;
  }

  /**
   * Sends a request until a leader answers it. Beyond the limit, a request is sent only once.
   *
   * @param done called at most once, in a later step: with the response, with a failure that a
   *     retry cannot change, or with the failure of a request that was sent only once
   */
  <R> void deliver(Id collection, Message request, Sender<R> sender, Consumer<Result<R>> done) {
    Delivery<R> delivery = new Delivery<>(collection, request, sender, done);
    if (pending.size() >= MAX_PENDING) {
      sender.send(ATTEMPT_TIMEOUT, done);
      return;
    }
    pending.add(delivery);
    submit(delivery);
  }

  private <R> void submit(Delivery<R> delivery) {
    Window window = windows.computeIfAbsent(delivery.collection(), none -> new Window(WINDOW));
    Sender<R> sender = delivery.sender();
    window.submit(
        release -> sender.send(ATTEMPT_TIMEOUT, result -> onResult(delivery, result, release)));
  }

  private <R> void onResult(Delivery<R> delivery, Result<R> result, Runnable release) {
    if (result instanceof Result.Failed<R> failed && Rejections.mayPass(failed.failure())) {
      world.after(
          RETRY_DELAY,
          () -> {
            submit(delivery);
            release.run();
          });
      return;
    }

    pending.remove(delivery);
    release.run();
    windows.computeIfPresent(
        delivery.collection(), (id, window) -> window.isIdle() ? null : window);
    delivery.done().accept(result);
    while (pending.isEmpty() && !idleListeners.isEmpty()) {
      idleListeners.remove(0).run();
    }
  }

  /** Runs an action once: as soon as all requests are confirmed, or after the timeout. */
  void whenIdle(Duration timeout, Runnable action) {
    if (pending.isEmpty()) {
      action.run();
      return;
    }
    idleListeners.add(action);
    world.after(
        timeout,
        () -> {
          if (idleListeners.remove(action)) {
            action.run();
          }
        });
  }

  /** Visits the unconfirmed requests, so that a restarted instance of the node can repeat them. */
  void forEachPending(BiConsumer<Id, Message> visitor) {
    pending.forEach(each -> visitor.accept(each.collection(), each.request()));
  }
}
