package io.kringle.workloads.leases;

import io.kringle.SingletonOptions;
import io.kringle.SingletonSlot;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks in a simulation that a background job (a singleton) runs the configured number of
 * instances, and never more. An instance counts while its node, paused or not, would find the lease
 * valid. Instances fail at random until the faults end.
 */
final class SingletonCheck {
  private static final Duration MEAN_LIFETIME = Duration.ofSeconds(25);

  private final RingContext context;
  private final LeaseChecker checker;
  private final int count;
  private final SingletonOptions options;
  private final List<Belief> instances = new ArrayList<>();

  SingletonCheck(RingContext context, LeaseChecker checker, int count, Duration ttl) {
    this.context = context;
    this.checker = checker;
    this.count = count;
    options = SingletonOptions.DEFAULT.withTtl(ttl);
  }

  void offer(Application node) {
    // The name is also that of a contended lease, with which it must not collide.
    var _ = node.kringle().singletons().run("lease a", count, options, slot -> start(node, slot));
  }

  private AutoCloseable start(Application node, SingletonSlot slot) {
    Belief instance =
        new Belief(
            node, "the singleton's slot " + slot.index(), slot.token(), slot::isValid, () -> {});
    instances.add(instance);
    context.count(LeaseChecker.INSTANCES);
    if (running() > count) {
      context.fail(
          "the singleton job has more running instances than its limit of %d: %s"
              .formatted(count, instances));
    }
    checker.follows(instance.resource, instance);
    node.after(
        context.random().about(MEAN_LIFETIME),
        () -> {
          if (!context.haveFaultsEnded()) {
            slot.fail(new IllegalStateException("bad luck"));
          }
        });
    return instance::end;
  }

  /** Returns a complaint unless all instances run. */
  Optional<String> shortfall() {
    return running() == count
        ? Optional.empty()
        : Optional.of(
            "%d instances of the singleton job are running instead of %d"
                .formatted(running(), count));
  }

  private int running() {
    instances.removeIf(instance -> !instance.isValid());
    return instances.size();
  }
}
