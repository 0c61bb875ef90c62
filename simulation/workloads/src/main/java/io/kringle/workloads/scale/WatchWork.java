package io.kringle.workloads.scale;

import io.kringle.StoreChange;
import io.kringle.ring.Id;
import io.kringle.sim.fleet.Application;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Watches a key prefix, and puts records below it, in the scalability simulation. */
final class WatchWork extends Work {
  private static final Duration MAX_CATCHING_UP = Duration.ofMinutes(30);
  private static final Duration INTERVAL = Duration.ofSeconds(20);

  private final Set<Application> watching = new HashSet<>();
  private final DeliveryChecker changes = new DeliveryChecker("change");

  /** The nodes whose watches are not current yet. */
  private final Set<Application> catchingUp = new HashSet<>();

  WatchWork(ScaleFleet fleet) {
    super(fleet, INTERVAL);
  }

  /** Opens the watches of the first nodes, and blocks until they are current. */
  @Override
  public void prepare() {
    context.fleet().joined().forEach(this::start);
    audit();
  }

  @Override
  public void start(Application node) {
    if (watching.add(node)) {
      catchingUp.add(node);
      staggered(node, () -> watch(node));
    }
  }

  private void watch(Application node) {
    String prefix = team(node) + "/";
    untilSuccess(
        MeasuredOperation.of(node, "watch"),
        () -> node.kringle().store().watchPrefix(prefix, change -> changed(node, prefix, change)),
        watch -> changes.listening(prefix, node));
  }

  @Override
  public void act(Application node) {
    String prefix = team(node) + "/";
    String key = newName(prefix);
    changes.sending(prefix, key);
    outcomes.follow(
        MeasuredOperation.of(node, "put", Id.ofKey(key)),
        node.kringle().store().put(key, key),
        written -> changes.acknowledged(key));
  }

  private void changed(Application node, String prefix, StoreChange change) {
    if (change instanceof StoreChange.Entry entry) {
      changes.received(node, entry.key());
    } else if (change instanceof StoreChange.Reset reset) {
      changes.waive(node, key -> key.startsWith(prefix) && reset.affects(key));
    } else {
      catchingUp.remove(node);
    }
  }

  @Override
  public void audit() {
    context.await(
        MAX_CATCHING_UP,
        () ->
            catchingUp.stream().allMatch(Application::hasDeparted)
                ? Optional.empty()
                : Optional.of("some watches have not caught up"));
  }

  @Override
  public void checkHistory() {
    changes.check(outcomes);
  }
}
