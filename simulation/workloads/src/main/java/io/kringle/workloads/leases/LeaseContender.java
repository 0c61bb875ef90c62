package io.kringle.workloads.leases;

import io.kringle.leases.messages.LeaseMessage;
import io.kringle.leases.protocol.LeaseSpec;
import io.kringle.leases.protocol.LeasesLayer;
import io.kringle.sim.RunContext;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * A simulated client that repeatedly acquires a lease or a pool's resource and holds it for a
 * while. It then releases, abandons or revokes the lease. It lives as long as one instance of a
 * node.
 */
final class LeaseContender {

  private static final String POOL = "pool";
  private static final List<String> NAMES = List.of("lease a", "lease b", "lease c", POOL, POOL);
  private static final List<String> RESOURCES = List.of("x", "y", "z");
  private static final List<Duration> TTLS =
      List.of(Duration.ofSeconds(3), Duration.ofSeconds(5), Duration.ofSeconds(8));
  private static final List<Duration> WAITS =
      List.of(Duration.ZERO, Duration.ofSeconds(3), Duration.ofSeconds(30), Duration.ofSeconds(30));

  private final SimulatedProcess<StackNode> process;
  private final StackNode node;
  private final LeasesLayer layer;
  private final RunContext context;
  private final SeededRandom random;
  private final LeaseChecker checker;
  private final HolderFaults faults;
  private final GuardedWriter writer;
  private final UnaryOperator<String> names;
  private final BooleanSupplier isStopped;

  LeaseContender(
      SimulatedProcess<StackNode> process,
      RunContext context,
      LeaseChecker checker,
      FenceChecker fences,
      HolderFaults faults,
      UnaryOperator<String> names,
      BooleanSupplier isStopped) {
    this.names = names;
    this.process = process;
    this.context = context;
    random = context.random();
    this.checker = checker;
    this.faults = faults;
    this.isStopped = isStopped;
    node = process.runningNode();
    layer = node.layer(LeasesLayer.class);
    writer = new GuardedWriter(node, random, fences, isStopped);
  }

  /** Schedules the next attempt. */
  void rest() {
    if (!isStopped.getAsBoolean()) {
      node.after(random.about(Duration.ofSeconds(1)), this::acquire);
    }
  }

  private void acquire() {
    String name = random.pick(NAMES);
    if (name.equals(POOL) && random.chance(0.3)) {
      layer.call(
          POOL,
          new LeaseMessage.ChangePool(POOL, random.pick(RESOURCES), random.chance(0.7)),
          result -> {});
    }
    Optional<String> detached = Optional.of("a client").filter(holder -> random.chance(0.25));
    LeaseSpec spec =
        new LeaseSpec(
            names.apply(name), name.equals(POOL), random.pick(TTLS), random.pick(WAITS), detached);
    checker.acquire(
        process, checker.requested(spec), belief -> belief.ifPresentOrElse(this::hold, this::rest));
  }

  private void hold(Belief belief) {
    writer.start(belief.lease.granted().resource(), belief.token());
    LeaseSpec spec = belief.lease.spec();
    if (spec.detachedHolder().isPresent()) {
      renew(belief);
    }
    Duration time =
        faults.maybeStrand(process, spec.ttl())
            ? spec.ttl().multipliedBy(2)
            : random.between(Duration.ofMillis(100), Duration.ofSeconds(15));
    boolean isRevoked = random.chance(0.1);
    if (isRevoked) {
      layer.call(
          spec.name(),
          new LeaseMessage.Revoke(spec.name(), belief.token()),
          result -> context.count(LeaseChecker.REVOKED));
    }
    node.after(time, () -> finish(belief, isRevoked));
  }

  /** Renews a detached lease as an HTTP client would. */
  private void renew(Belief belief) {
    LeaseSpec spec = belief.lease.spec();
    if (belief.isValid()) {
      long validUntil = layer.clock().getAsLong() + LeaseSpec.validity(spec.ttl()).toNanos();
      layer.call(
          spec.name(),
          new LeaseMessage.RenewDetached(spec.name(), belief.token()),
          result -> {
            if (result.isOk()) {
              belief.extended(validUntil);
            }
          });
      node.after(spec.ttl().dividedBy(3), () -> renew(belief));
    }
  }

  private void finish(Belief belief, boolean isRevoked) {
    if (!belief.isValid()) {
      checker.lost(belief, isRevoked);
    }
    belief.end();
    LeaseSpec spec = belief.lease.spec();
    if (random.chance(0.9)) {
      if (spec.detachedHolder().isPresent()) {
        layer.release(spec.name(), belief.token(), result -> {});
      } else {
        layer.client().release(belief.lease, result -> {});
      }
    }
    rest();
  }
}
