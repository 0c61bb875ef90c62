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
import io.kringle.sim.Distribution;
import io.kringle.sim.LargeRing;
import io.kringle.sim.Report;
import io.kringle.sim.overlay.Lookup;
import io.kringle.sim.overlay.LookupHistory;
import io.kringle.sim.overlay.OverlayNode;
import io.kringle.testkit.FakeSignatures;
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
 * <p>Call {@link #form}, {@link #lookUp} and {@link #describe} in this order.
 */
public final class EclipseSimulation {
  private static final Duration SETTLING = Duration.ofMinutes(4);
  private static final Duration LOOKUP_INTERVAL = Duration.ofMillis(5);

  /** The time between the start of the attack and the first lookup. */
  private static final Duration QUIET = Duration.ofSeconds(30);

  private static final Duration NEWCOMER_INTERVAL = Duration.ofMillis(200);

  /** One in this many lookups targets a crowded key, and one a newcomer's key, if there are any. */
  private static final int ONE_IN = 10;

  private static final double TARGET = 0.999;

  private final EclipsePlan plan;
  private final boolean isDefended;
  private final Codec codec = new KryoCodec(OverlayNode.schema());
  private final Simulation simulation;
  private final SplittableRandom random;
  private final LargeRing<OverlayNode> ring;
  private final ColludingNodes colluders = new ColludingNodes();
  private final List<HostileNode> hostile = new ArrayList<>();
  private final Newcomers newcomers = new Newcomers(colluders);
  private final FakeSignatures signer = new FakeSignatures();
  private final NodePlacement places;
  private final LookupHistory lookups;
  private final KeyGroup honestKeys = new KeyGroup();

  /** The key next to the chosen ids; in a public ring, the honest keys among those ids. */
  private final KeyGroup crowded = new KeyGroup();

  private final KeyGroup ofNewcomers = new KeyGroup();

  private double messagesPerSecond;
  private double messagesPerLookup;

  /** The lookups of one kind of keys. */
  private static final class KeyGroup {
    final List<LookupHistory.Entry> lookups = new ArrayList<>();

    /** The keys that were skipped because hostile nodes own them. */
    int passedOver;

    /** Returns the latencies of the lookups that reached the nearest honest node in time. */
    List<Double> reachedMillis() {
      return lookups.stream()
          .flatMap(lookup -> lookup.latencyToOwner().filter(Lookup::isInTime).stream())
          .map(latency -> latency.toNanos() / 1e6)
          .toList();
    }

    double shareOfHostile() {
      return passedOver == 0 ? 0 : (double) passedOver / (passedOver + lookups.size());
    }
  }

  /**
   * Creates a simulation. {@code isDefended} enables secure routing.
   *
   * @throws IOException if the latencies cannot be read
   */
  public EclipseSimulation(EclipsePlan plan, boolean isDefended) throws IOException {
    this.plan = plan;
    this.isDefended = isDefended;
    ring = new LargeRing<>(plan.seed(), plan.latencies(), codec);
    simulation = ring.simulation();
    random = ring.random();
    lookups = new LookupHistory(simulation);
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
    ring.form(plan.nodes(), this::start, SETTLING, progress);
  }

  private void start(int number) {
    boolean isHostile = (int) ((number + 1) * plan.hostile()) > (int) (number * plan.hostile());
    Peer peer = isHostile ? places.hostile(number) : places.honest(number);
    colluders.add(peer, isHostile);
    simulation.start(peer, world -> enter(world, peer, isHostile));
  }

  private OverlayNode node(World world, Peer peer) {
    return new OverlayNode(
        world, codec, peer, new RememberedPeers(), defence(peer), lookups.handlerAt(peer));
  }

  private Inbound enter(World world, Peer peer, boolean isHostile) {
    OverlayNode node = ring.enter(node(world, peer), () -> {});
    if (!isHostile) {
      newcomers.knowHonest(node);
      return node;
    }
    AttackStrategy strategy = plan.strategy().of(hostile.size());
    boolean isPressing = plan.publicRing().isPresent();
    HostileNode disguised =
        new HostileNode(world, node, strategy, colluders, ring.ringId(), isPressing);
    hostile.add(disguised);
    return disguised;
  }

  private void joinMore() {
    for (int i = 0; i < plan.newcomers(); i++) {
      Peer peer = places.honest(plan.nodes() + i);
      colluders.addNewcomer(peer);
      List<Endpoint> seeds = new ArrayList<>(ring.contactPoints());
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
    OverlayNode node = ring.any();
    while (colluders.include(node.id())) {
      node = ring.any();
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
      crowded.lookups.add(lookups.start(by, key, colluders.victim(key).id()));
    } else if (isOfCrowd) {
      lookUpHonestKey(by, crowded, places::crowdedKey);
    } else if (newcomers.count() > 0 && number % ONE_IN == 1) {
      Id owner = newcomers.any(random).id();
      ofNewcomers.lookups.add(lookups.start(by, places.beside(owner), owner));
    } else {
      lookUpHonestKey(by, honestKeys, () -> Id.random(random));
    }
  }

  private void lookUpHonestKey(OverlayNode by, KeyGroup group, Supplier<Id> keys) {
    Id key = keys.get();
    Id owner = ring.owner(key).id();
    while (colluders.include(owner) || newcomers.own(key, owner)) {
      if (colluders.include(owner)) {
        group.passedOver++;
      }
      key = keys.get();
      owner = ring.owner(key).id();
    }
    group.lookups.add(lookups.start(by, key, owner));
  }

  /** Returns whether enough lookups reached their honest owners. */
  public boolean meetsTarget() {
    return honestKeys.reachedMillis().size() >= TARGET * honestKeys.lookups.size();
  }

  /** Returns how well lookups and joins have worked. */
  public Report describe() {
    Distribution millis = Distribution.of(honestKeys.reachedMillis());
    return new Report()
        .add("lookups", honestKeys.lookups.size(), "lookups of keys that honest nodes own")
        .add(
            "reached",
            honestKeys.reachedMillis().size(),
            "lookups that reached the node that owns the key")
        .add(
            "crowded_lookups",
            crowded.lookups.size(),
            "lookups of keys that attackers surrounded with their own node ids")
        .add("crowded_reached", crowded.reachedMillis().size())
        .add(
            "crowded_owned_by_hostile",
            crowded.shareOfHostile(),
            "fraction of the attacked keys that a hostile node owns")
        .add("newcomers_joined", newcomers.count())
        .add(
            "newcomers_at_home",
            newcomers.atHome(),
            "nodes that joined during the attack and found their true ring neighbours")
        .add(
            "newcomers_lookups",
            ofNewcomers.lookups.size(),
            "lookups of keys owned by nodes that joined during the attack")
        .add("newcomers_reached", ofNewcomers.reachedMillis().size())
        .add("ms_p50", millis.p50(), "lookup latency")
        .add("ms_p99", millis.p99())
        .add("messages_per_lookup", messagesPerLookup)
        .add("messages_per_node_s", messagesPerSecond / plan.nodes(), "without lookups")
        .traffic(simulation)
        .traceHash(simulation.traceHash());
  }
}
