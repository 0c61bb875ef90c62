package io.kringle.workloads.pubsub;

import io.kringle.SubscribeOptions;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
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
  private final RingContext context;
  private final TopicsChecker checker;
  private final SubscriptionChecker.Cursor place;
  private final SubscribeOptions options;
  private final boolean slow;
  private final List<SubscriptionChecker> spans = new ArrayList<>();
  private Optional<SimulatedMachine> machine = Optional.empty();
  private Optional<SubscriptionChecker> present = Optional.empty();

  TopicsSubscriber(
      int number,
      RingContext context,
      TopicsChecker checker,
      SubscriptionChecker.Cursor place,
      SubscribeOptions options) {
    this.number = number;
    this.context = context;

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
    } else if (!context.haveFaultsEnded()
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

  /** A subscriber that is not durable stays on its machine, for as long as that is in the ring. */
  private Optional<Application> home() {
    if (place.isDurable() || machine.filter(context.fleet().all()::contains).isEmpty()) {
      machine = context.anyCaller().map(Application::machine);
    }
    return machine.flatMap(SimulatedMachine::running).filter(context.fleet().callers()::contains);
  }

  private void subscribe(Application at) {
    SubscriptionChecker span =
        new SubscriptionChecker(context, checker, "subscriber " + number, place, at, slow);
    spans.add(span);
    present = Optional.of(span);
    context.follow(
        at,
        "a subscription",
        at.kringle().topics().subscribe(place.topic(), span, options),
        span::confirmed,
        failure -> span.failed());
  }

  /** Checks the subscriptions to a ring that is destroyed, and forgets them. */
  void ringDestroyed(long backupNanos) {
    check();
    spans.clear();
    place.restoredFrom(backupNanos);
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
