package io.kringle.sim.repair;

import io.kringle.codec.KryoCodec;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.sim.Distribution;
import io.kringle.sim.LargeRings;
import io.kringle.sim.RingAgreement;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.overlay.OverlayNode;
import io.kringle.sim.overlay.Population;
import io.kringle.testkit.Latencies;
import io.kringle.testkit.Simulation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Manages the nodes of a simulated ring that must recover from a large fault. Each node gets a few
 * live seeds, which it also uses later to find lost parts of the ring.
 */
final class RepairRing {

  private final Codec codec = new KryoCodec(OverlayNode.schema());
  private final WorldFilter filter;
  private final Simulation simulation;
  private final SplittableRandom random;
  private final Population population;
  private final RepairLookups lookups = new RepairLookups();
  private final List<Double> joinMillis = new ArrayList<>();
  private int refusedBeforeFault;
  private int started;
  private int gone;

  /** The start of the measurement. */
  private long begun;

  RepairRing(long seed, Latencies latencies, WorldFilter filter) {
    this.filter = filter;
    simulation = new Simulation(seed, latencies, LargeRings.wire(codec, () -> started));
    random = new SplittableRandom(seed);
    population = new Population(random);
  }

  Simulation simulation() {
    return simulation;
  }

  void start() {
    Id id = Id.random(random);
    Peer peer = new Peer(id, new Endpoint("node-" + started++, 7400), 1);
    List<Endpoint> seeds = population.contactPoints();
    long now = simulation.now();
    simulation.start(peer, world -> enter(new Assembly(peer, world).node, seeds, now));
  }

  private OverlayNode enter(OverlayNode node, List<Endpoint> seeds, long start) {
    population.enter(node, seeds, () -> joinMillis.add((simulation.now() - start) / 1e6));
    return node;
  }

  /** Creates a node in a filtered world. */
  private final class Assembly {
    private final OverlayNode node;

    Assembly(Peer peer, World world) {
      node =
          new OverlayNode(
              filter.around(peer, world, this::inbound),
              codec,
              peer,
              (delivery, lookup, responder) ->
                  lookups.arrived(lookup, peer, population.owner(delivery.key()), sinceTheFault()));
    }

    private Inbound inbound() {
      return node;
    }
  }

  /** Starts measuring joins and lookups. */
  void faultBegins() {
    begun = simulation.now();
    joinMillis.clear();
    refusedBeforeFault = population.refusals().size();
  }

  private long sinceTheFault() {
    return simulation.now() - begun;
  }

  /** Returns a random half of the members. */
  List<OverlayNode> half() {
    List<OverlayNode> all = new ArrayList<>(population.all());
    int count = all.size() / 2;
    List<OverlayNode> half = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      half.add(all.remove(random.nextInt(all.size())));
    }
    return half;
  }

  void vanish(List<OverlayNode> victims) {
    gone += victims.size();
    for (OverlayNode victim : victims) {
      simulation.vanish(victim.id());
      population.remove(victim);
    }
  }

  List<OverlayNode> othersThan(Collection<OverlayNode> half) {
    List<OverlayNode> others = new ArrayList<>(population.all());
    others.removeAll(Set.copyOf(half));
    return others;
  }

  void cut(List<OverlayNode> one, List<OverlayNode> other) {
    simulation.network().partition(ids(one), ids(other));
  }

  private static List<Id> ids(List<OverlayNode> nodes) {
    return nodes.stream().map(OverlayNode::id).toList();
  }

  void startLookup() {
    OverlayNode by = population.any();
    Id key = Id.random(random);
    by.startLookup(key, lookups.begin(key, by.ring().self(), sinceTheFault()));
  }

  int size() {
    return population.size();
  }

  /** Describes why the live nodes are not one ring, or returns empty. */
  Optional<String> disagreement() {
    int waiting = started - gone - population.size();
    return waiting > 0
        ? Optional.of(waiting + " nodes have not joined")
        : disagreement(population.all());
  }

  /** Describes why these nodes are not a ring of their own, or returns empty. */
  static Optional<String> disagreement(Collection<OverlayNode> nodes) {
    return RingAgreement.disagreement(nodes.stream().map(OverlayNode::ring).toList());
  }

  RepairLookups lookups() {
    return lookups;
  }

  /** Returns the join times since the fault. */
  Distribution joinMillis() {
    return Distribution.of(joinMillis);
  }

  /** Describes the joins that were refused since the fault. */
  List<String> refusals() {
    return population.refusals().stream().skip(refusedBeforeFault).toList();
  }
}
