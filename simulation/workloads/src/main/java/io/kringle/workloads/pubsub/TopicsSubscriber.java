package io.kringle.workloads.pubsub;

import io.kringle.SubscribeOptions;
import io.kringle.common.Result;
import io.kringle.pubsub.TopicOperations.Subscription;
import io.kringle.pubsub.runtime.TopicsLayer;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Simulates a subscriber that resubscribes after a crash or a failure, and sometimes unsubscribes
 * until the faults end. A durable subscriber also moves between nodes.
 */
final class TopicsSubscriber {
  private static final Duration MIN_POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration MAX_POLL_INTERVAL = Duration.ofSeconds(2);
  private static final double LEAVES = 0.02;
  private static final double IS_SLOW = 0.3;

  private final int number;
  private final RunContext context;
  private final SimulatedCluster<StackNode> ring;
  private final TopicsChecker checker;
  private final SubscriptionChecker.Cursor place;
  private final SubscribeOptions options;
  private final boolean slow;
  private final List<SubscriptionChecker> spans = new ArrayList<>();
  private Optional<SubscriptionChecker> present = Optional.empty();

  TopicsSubscriber(
      int number,
      RunContext context,
      SimulatedCluster<StackNode> ring,
      TopicsChecker checker,
      SubscriptionChecker.Cursor place,
      SubscribeOptions options) {
    this.number = number;
    this.context = context;
    this.ring = ring;
    this.checker = checker;
    this.place = place;
    this.options = options;
    this.slow = context.random().chance(IS_SLOW);
  }

  void begin() {
    poll();
    context.after(context.random().between(MIN_POLL_INTERVAL, MAX_POLL_INTERVAL), this::begin);
  }

  private void poll() {
    Optional<SubscriptionChecker> alive = present.filter(SubscriptionChecker::isAlive);
    if (alive.isEmpty()) {
      home().ifPresent(this::subscribe);
    } else if (!ring.haveFaultsEnded()
        && alive.get().isConfirmed()
        && context.random().chance(LEAVES)) {
      leave(alive.get());
    }
  }

  /**
   * A durable subscriber may skip unsubscribing, because the next holder of its name ends the
   * subscription.
   */
  private void leave(SubscriptionChecker alive) {
    if (place.isDurable() && context.random().chance(0.5)) {
      home().ifPresent(this::subscribe);
    } else {
      alive.cancel();
    }
  }

  private Optional<SimulatedProcess<StackNode>> home() {
    return place.isDurable()
        ? ring.anyCaller()
        : Optional.of(fixedHome()).filter(ring.callers()::contains);
  }

  /** Half of the subscribers run on a client node, if there are any. */
  private SimulatedProcess<StackNode> fixedHome() {
    List<SimulatedProcess<StackNode>> clients = ring.clients();
    boolean isOnClient = !clients.isEmpty() && number / 2 % 2 == 0;
    return isOnClient
        ? clients.get(number / 3 % clients.size())
        : ring.members().get(number % ring.founded());
  }

  private void subscribe(SimulatedProcess<StackNode> at) {
    SubscriptionChecker span =
        new SubscriptionChecker(context, checker, "subscriber " + number, place, at, slow);
    spans.add(span);
    present = Optional.of(span);
    at.runningNode()
        .layer(TopicsLayer.class)
        .topics()
        .subscribe(place.topic(), span, options, done -> subscribed(span, done));
  }

  private static void subscribed(SubscriptionChecker span, Result<Subscription> done) {
    if (done instanceof Result.Ok<Subscription> ok) {
      span.confirmed(ok.value());
    } else {
      span.failed();
    }
  }

  /** Returns whether the current subscription has caught up. */
  boolean hasAll() {
    return present
        .filter(span -> span.isAlive() && span.isConfirmed())
        .filter(span -> span.next() > checker.last(place.topic()))
        .isPresent();
  }

  Optional<SubscriptionChecker> present() {
    return present;
  }

  void check() {
    spans.forEach(SubscriptionChecker::check);
  }

  @Override
  public String toString() {
    return "subscriber %d of %s, %s".formatted(number, place.topic(), options);
  }
}
