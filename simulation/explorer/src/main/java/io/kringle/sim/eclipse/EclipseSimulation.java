package io.kringle.sim.eclipse;

import io.kringle.codec.KryoCodec;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Peer;
import io.kringle.ring.PeerSignatures;
import io.kringle.ring.World;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.routing.secure.SecureRoutingConfig;
import io.kringle.sim.LargeRings;
import io.kringle.sim.overlay.Lookup;
import io.kringle.sim.overlay.OverlayNode;
import io.kringle.sim.overlay.Population;
import io.kringle.testkit.FakeSignatures;
import io.kringle.testkit.Latencies;
import io.kringle.testkit.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Simulates an eclipse attack, in which hostile nodes collude to misroute lookups. All nodes join
 * and behave correctly at first. Then the attack starts, and the honest nodes look up keys.
 *
 * <p>Call {@link #form}, {@link #lookUp} and {@link #outcome} in this order.
 */
public final class EclipseSimulation {
  private static final Duration SETTLING = Duration.ofMinutes(4);
  private static final Duration LOOKUP_INTERVAL = Duration.ofMillis(5);

  /** The time between the start of the attack and the first lookup. */
  private static final Duration QUIET = Duration.ofSeconds(30);

  private static final Duration NEWCOMER_INTERVAL = Duration.ofMillis(200);

  /** One in this many lookups targets a crowded key, and one a newcomer's key, if there are any. */
  private static final int ONE_IN = 10;

  private final EclipsePlan plan;
  private final boolean isDefended;
  private final Codec codec = new KryoCodec(OverlayNode.schema());
  private final Simulation simulation;
  private final SplittableRandom random;
  private final Population population;
  private final ColludingNodes colluders = new ColludingNodes();
  private final List<HostileNode> hostile = new ArrayList<>();
  private final Newcomers newcomers = new Newcomers(colluders);
  private final FakeSignatures signer = new FakeSignatures();
  private final NodePlacement places;
  private final EclipseLog honestKeys = new EclipseLog();
  private final EclipseLog crowded = new EclipseLog();
  private final EclipseLog ofNewcomers = new EclipseLog();

  private double messagesPerSecond;
  private double messagesPerLookup;

  /**
   * Creates a simulation. {@code isDefended} enables secure routing.
   *
   * @throws IOException if the latencies cannot be read
   */
  public EclipseSimulation(EclipsePlan plan, boolean isDefended) throws IOException {
    this.plan = plan;
    this.isDefended = isDefended;
    Latencies latencies = LargeRings.latencies(plan.latencies(), plan.seed());
    simulation = new Simulation(plan.seed(), latencies, LargeRings.wire(codec, plan::nodes));
    random = new SplittableRandom(plan.seed());
    population = new Population(random);
    places = new NodePlacement(plan, random, Id.random(random));
  }

  private SecureRoutingConfig defence(Peer peer) {
    PeerSignatures signatures = signer.of(peer);
    colluders.saw(signatures.own());
    if (!isDefended) {
      return SecureRoutingConfig.NONE;
    }
    return plan.publicRing().isPresent()
        ? SecureRoutingConfig.inPublic(signatures)
        : SecureRoutingConfig.AMONG_ADMITTED;
  }

  /**
   * Forms the ring, and reports the number of active nodes to {@code progress}.
   *
   * @throws IllegalStateException if a node fails to join
   */
  public void form(LongConsumer progress) {
    LargeRings.form(simulation, plan.nodes(), this::start, population::size, progress);
    simulation.run(SETTLING);
  }

  private void start(int number) {
    boolean isHostile = (int) ((number + 1) * plan.hostile()) > (int) (number * plan.hostile());
    Peer peer = isHostile ? places.hostile(number) : places.honest(number);
    colluders.add(peer, isHostile);
    List<Endpoint> seeds = population.contactPoints();
    simulation.start(peer, world -> enter(world, peer, isHostile, seeds));
  }

  private OverlayNode node(World world, Peer peer) {
    return new OverlayNode(
        world,
        codec,
        peer,
        new RememberedPeers(),
        defence(peer),
        (delivery, lookup, responder) -> arrived(peer, lookup));
  }

  private Inbound enter(World world, Peer peer, boolean isHostile, List<Endpoint> seeds) {
    OverlayNode node = node(world, peer);
    population.enter(node, seeds, () -> {});
    if (!isHostile) {
      newcomers.knowHonest(node);
      return node;
    }
    AttackStrategy strategy = plan.strategy().of(hostile.size());
    boolean isPressing = plan.publicRing().isPresent();
    HostileNode disguised =
        new HostileNode(world, node, strategy, colluders, population.ringId(), isPressing);
    hostile.add(disguised);
    return disguised;
  }

  private void joinMore() {
    for (int i = 0; i < plan.newcomers(); i++) {
      Peer peer = places.honest(plan.nodes() + i);
      colluders.addNewcomer(peer);
      List<Endpoint> seeds = new ArrayList<>(population.contactPoints());
      seeds.set(0, anyHonest().ring().self().endpoint());
      simulation.start(peer, world -> enterAmongHostile(world, peer, seeds));
      simulation.run(NEWCOMER_INTERVAL);
    }
    if (plan.newcomers() > 0) {
      simulation.run(SETTLING);
    }
  }

  private Inbound enterAmongHostile(World world, Peer peer, List<Endpoint> seeds) {
    OverlayNode node = node(world, peer);
    newcomers.knowHonest(node);
    joinAmongHostile(node, seeds);
    return node;
  }

  private void joinAmongHostile(OverlayNode node, List<Endpoint> seeds) {
    node.join(
        seeds,
        result -> {
          if (result.isOk()) {
            newcomers.joined(node);
          } else {
            joinAmongHostile(node, seeds);
          }
        });
  }

  private OverlayNode anyHonest() {
    OverlayNode node = population.any();
    while (colluders.include(node.id())) {
      node = population.any();
    }
    return node;
  }

  /**
   * Starts the attack, joins the newcomers, and runs the lookups, whose count goes to {@code
   * progress}.
   */
  public void lookUp(LongConsumer progress) {
    hostile.forEach(HostileNode::turn);
    joinMore();
    simulation.run(QUIET);
    long before = simulation.messages();
    simulation.run(QUIET);
    messagesPerSecond = (simulation.messages() - before) / (double) QUIET.toSeconds();
    before = simulation.messages();
    long start = simulation.now();
    for (int i = 0; i < plan.lookups(); i++) {
      startLookup(i);
      simulation.run(LOOKUP_INTERVAL);
      progress.accept(i + 1L);
    }
    simulation.run(Lookup.MAX_DURATION);
    double idle = messagesPerSecond * (simulation.now() - start) / 1e9;
    messagesPerLookup = (simulation.messages() - before - idle) / plan.lookups();
  }

  private void startLookup(int number) {
    OverlayNode by = anyHonest();
    boolean isOfCrowd = plan.ids() == AttackerIdStrategy.CHOSEN && number % ONE_IN == 0;
    if (isOfCrowd && plan.publicRing().isEmpty()) {
      Id key = places.crowdedKey();
      crowded.begin(number, colluders.victim(key).id(), simulation.now());
      by.startLookup(key, new Lookup(number));
    } else if (isOfCrowd) {
      lookUpHonestKey(by, number, crowded, places::crowdedKey);
    } else if (!newcomers.isEmpty() && number % ONE_IN == 1) {
      Id owner = newcomers.any(random).id();
      ofNewcomers.begin(number, owner, simulation.now());
      by.startLookup(places.beside(owner), new Lookup(number));
    } else {
      lookUpHonestKey(by, number, honestKeys, () -> Id.random(random));
    }
  }

  private void lookUpHonestKey(OverlayNode by, int number, EclipseLog log, Supplier<Id> keys) {
    Id key = keys.get();
    Id owner = population.owner(key);
    while (colluders.include(owner) || newcomers.own(key, owner)) {
      if (colluders.include(owner)) {
        log.passOver();
      }
      key = keys.get();
      owner = population.owner(key);
    }
    log.begin(number, owner, simulation.now());
    by.startLookup(key, new Lookup(number));
  }

  private void arrived(Peer at, Lookup lookup) {
    for (EclipseLog log : List.of(honestKeys, crowded, ofNewcomers)) {
      log.arrived(lookup.number(), at.id(), simulation.now());
    }
  }

  public EclipseOutcome outcome() {
    return new EclipseOutcome(
        honestKeys.figures(),
        crowded.figures(),
        newcomers.figures(plan.newcomers(), ofNewcomers.figures()),
        messagesPerLookup,
        messagesPerSecond / plan.nodes(),
        simulation.messages(),
        simulation.now() / 1e9,
        simulation.traceHash());
  }
}
