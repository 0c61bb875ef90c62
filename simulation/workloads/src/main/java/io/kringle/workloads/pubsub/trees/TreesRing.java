package io.kringle.workloads.pubsub.trees;

import io.kringle.codec.KryoCodec;
import io.kringle.common.Result;
import io.kringle.node.Schemas;
import io.kringle.node.config.StackConfig;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.sim.LargeRings;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.stack.StackNode;
import io.kringle.storage.memory.SimulatedDisk;
import io.kringle.testkit.Latencies;
import io.kringle.testkit.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/** A simulated, fault-free ring in which the multicast trees of topics are measured. */
final class TreesRing {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);
  private static final int CONTACT_POINTS = 3;

  private final int size;
  private final SplittableRandom random;
  private final Codec codec = new KryoCodec(Schemas.all());
  private final Simulation simulation;
  private final List<StackNode> joined = new ArrayList<>();
  private final TreeMap<Id, StackNode> byId = new TreeMap<>();
  private Optional<String> refused = Optional.empty();

  TreesRing(TreesPlan plan) throws IOException {
    size = plan.nodes();
    random = new SplittableRandom(plan.seed());
    Latencies latencies = LargeRings.latencies(plan.latencies(), plan.seed());
    simulation = new Simulation(plan.seed(), latencies, LargeRings.wire(codec, plan::nodes));
  }

  Simulation simulation() {
    return simulation;
  }

  List<StackNode> nodes() {
    return List.copyOf(joined);
  }

  static Id id(StackNode node) {
    return node.ring().self().id();
  }

  /** Joins the nodes until each leads its own arc, or throws an {@link IllegalStateException}. */
  void form(LongConsumer progress) {
    for (int i = 0; i < size; i++) {
      start(new Peer(Id.random(random), new Endpoint("node-" + i, 7400), 1));
      simulation.run(LargeRings.JOIN_INTERVAL);
      progress.accept(joined.size());
    }
    long end = simulation.now() + LargeRings.MAX_FORMING.toNanos();
    Optional<String> violation = unformed();
    while (violation.isPresent() && simulation.now() < end) {
      simulation.run(POLL_INTERVAL);
      progress.accept(joined.size());
      violation = unformed();
    }
    violation.ifPresent(
        reason -> {
          throw new IllegalStateException(reason);
        });
  }

  private void start(Peer peer) {
    List<Endpoint> seeds = contactPoints();
    SimulatedDisk disk = new SimulatedDisk();
    simulation.start(
        peer,
        world -> {
          StackNode node =
              new StackNode(
                  world,
                  codec,
                  peer,
                  StackConfig.DEFAULT,
                  new RememberedPeers(),
                  disk.open(world),
                  WorldFilter.NONE);
          if (seeds.isEmpty()) {
            node.create(Id.random(random));
            entered(node, Result.ok(peer.id()));
          } else {
            node.join(seeds, result -> entered(node, result));
          }
          return node;
        });
  }

  private List<Endpoint> contactPoints() {
    List<Endpoint> seeds = new ArrayList<>();
    for (int i = 0; i < Math.min(CONTACT_POINTS, joined.size()); i++) {
      seeds.add(joined.get(random.nextInt(joined.size())).ring().self().endpoint());
    }
    return seeds;
  }

  private void entered(StackNode node, Result<Id> result) {
    if (result.isOk()) {
      joined.add(node);
      byId.put(id(node), node);
    } else {
      refused = Optional.of(node.ring().self() + " failed to join: " + result);
    }
  }

  private Optional<String> unformed() {
    if (refused.isPresent() || joined.size() < size) {
      return refused.or(
          () ->
              Optional.of(size - joined.size() + " simulated nodes have not joined the ring yet"));
    }
    long idle = joined.stream().filter(node -> !leads(node, id(node))).count();
    return idle == 0
        ? Optional.empty()
        : Optional.of(idle + " nodes are not yet the leader of their own arc (key range)");
  }

  private static boolean leads(StackNode node, Id key) {
    return node.arcs().stream()
        .filter(arc -> arc.arc().contains(key))
        .anyMatch(arc -> arc.leader().filter(id(node)::equals).isPresent());
  }

  /** Returns the node closest to a topic. Throws if that node does not lead the topic's arc. */
  StackNode root(String topic) {
    Id key = Id.ofKey(topic);
    StackNode below =
        Optional.ofNullable(byId.floorEntry(key)).orElseGet(byId::lastEntry).getValue();
    StackNode above =
        Optional.ofNullable(byId.ceilingEntry(key)).orElseGet(byId::firstEntry).getValue();
    StackNode root = key.isCloserTo(id(below), id(above)) ? below : above;
    if (!leads(root, key)) {
      throw new IllegalStateException(root.ring().self() + " does not lead " + topic);
    }
    return root;
  }
}
