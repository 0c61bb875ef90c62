package io.kringle.testing;

import io.kringle.node.config.NodeConfig;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.testkit.SimulatedBalancer;
import io.kringle.testkit.Simulation;
import java.util.List;
import java.util.function.Predicate;

/** Chooses the seeds of a simulated node: some running members, or one name for all of them. */
final class SimulatedSeeds {
  private static final int MAX_SEEDS = 3;
  private static final Endpoint NAME = new Endpoint("kringle", 7400);

  private final List<? extends SimulatedMember<?>> nodes;
  private final boolean hasName;
  private final SimulatedBalancer balancer;

  SimulatedSeeds(List<? extends SimulatedMember<?>> nodes, Simulation simulation, boolean hasName) {
    this.nodes = nodes;
    this.hasName = hasName;
    this.balancer = simulation.balancer();
    if (hasName) {
      simulation.dns().publishUnreliably(NAME, () -> members(SimulatedMember::isUp));
    }
  }

  /** Returns the seeds of a node without a ring. It gets none if it has to found one alone. */
  List<Endpoint> ofNew(NodeConfig config, Id id) {
    if (balancer.confines(Endpoint.ofClient(id))) {
      return List.of(SimulatedBalancer.ADDRESS);
    }
    List<Endpoint> active = members(SimulatedMember::isActive);
    return hasName && (!active.isEmpty() || config.expect() > 0)
        ? List.of(NAME)
        : active.stream().limit(MAX_SEEDS).toList();
  }

  /** Returns the seeds of a node that starts again. Behind the name, its address changes. */
  List<Endpoint> prepareRestart(SimulatedMember<?> node) {
    if (hasName) {
      node.changeAddress();
    }
    return hasName && node.remembersRing() && !balancer.confines(node.endpoint())
        ? List.of(NAME)
        : ofNew(node.config(), node.id());
  }

  private List<Endpoint> members(Predicate<SimulatedMember<?>> which) {
    return nodes.stream()
        .filter(node -> !node.isClient() && which.test(node))
        .map(node -> node.endpoint())
        .toList();
  }
}
