package io.kringle.workloads.leases;

import io.kringle.common.Failure;
import io.kringle.leases.protocol.LeaseSpec;
import io.kringle.leases.protocol.LeasesLayer;
import io.kringle.leases.protocol.LocalLease;
import io.kringle.leases.protocol.SingletonCandidate;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks in a simulation that a background job (a singleton) runs the configured number of
 * instances, and never more. An instance counts while its node, paused or not, would find the lease
 * valid.
 */
final class SingletonCheck {

  private static final int COUNT = 3;
  private static final Duration TTL = Duration.ofSeconds(5);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);
  private static final double FAILURE_PROBABILITY = 0.02;

  private final RunContext context;
  private final LeaseChecker checker;
  private final SimulatedCluster<StackNode> ring;
  private final List<Belief> instances = new ArrayList<>();

  SingletonCheck(RunContext context, SimulatedCluster<StackNode> ring, LeaseChecker checker) {
    this.context = context;
    this.checker = checker;
    this.ring = ring;
  }

  /** Offers the current instance of a node. */
  void offer(SimulatedProcess<StackNode> process) {
    process.runningNode().after(Duration.ZERO, () -> new Offer(process).candidate.changed());
  }

  /** Returns a complaint unless all instances run. */
  Optional<String> shortfall() {
    return running() == COUNT
        ? Optional.empty()
        : Optional.of(
            "%d instances of the singleton job are running instead of %d"
                .formatted(running(), COUNT));
  }

  private int running() {
    instances.removeIf(instance -> !instance.isValid());
    return instances.size();
  }

  /** The instances of one node. They fail at random until the faults end. */
  private final class Offer implements SingletonCandidate.Host {

    private final SimulatedProcess<StackNode> process;
    private final StackNode node;
    private final LeasesLayer layer;
    private final SingletonCandidate candidate;
    private int running;

    Offer(SimulatedProcess<StackNode> process) {
      this.process = process;
      node = process.runningNode();
      layer = node.layer(LeasesLayer.class);
      // The name is also that of a contended lease, with which it must not collide.
      candidate = layer.candidate(LeaseSpec.ofSingleton("lease a", COUNT, TTL), this);
    }

    @Override
    public void start(LocalLease lease) {
      Belief instance = new Belief(process, lease);
      running++;
      instances.add(instance);
      context.count(LeaseChecker.INSTANCES);
      if (SingletonCheck.this.running() > COUNT) {
        context.fail(
            "the singleton job has more running instances than its limit of %d: %s"
                .formatted(COUNT, instances));
      }
      checker.follows("the singleton's slot " + lease.granted().resource(), instance);
      node.after(CHECK_INTERVAL, () -> watch(instance));
    }

    private void watch(Belief instance) {
      boolean fails = !ring.haveFaultsEnded() && context.random().chance(FAILURE_PROBABILITY);
      if (instance.isValid() && !fails) {
        node.after(CHECK_INTERVAL, () -> watch(instance));
        return;
      }
      instance.end();
      running--;
      if (fails) {
        candidate.backOff();
      } else {
        candidate.changed();
      }
      layer.client().release(instance.lease, result -> {});
    }

    @Override
    public int running() {
      return running;
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void rejected(Failure failure) {
      context.log(process + " cannot wait for a singleton's slot: " + failure.message());
    }
  }
}
