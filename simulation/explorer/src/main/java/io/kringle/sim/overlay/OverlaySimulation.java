package io.kringle.sim.overlay;

import io.kringle.codec.KryoCodec;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.Delivery;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.sim.Distribution;
import io.kringle.sim.LargeRings;
import io.kringle.testkit.Latencies;
import io.kringle.testkit.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;

/**
 * Simulates the ring and routing layers of many nodes. The nodes join one by one, settle, and then
 * look up random keys. Each delivery is checked against the sorted list of live members.
 *
 * <p>With sessions, a node vanishes without notice at the end of its session, and a node with a new
 * id starts at that moment. Alternatively a {@link ChurnScheduleParser} says when nodes join and
 * vanish.
 *
 * <p>Call {@link #form}, {@link #lookUp} and {@link #report} in this order.
 */
public final class OverlaySimulation {
  private static final Duration SETTLING = Duration.ofMinutes(3);

  private final OverlayPlan plan;
  private final Codec codec = new KryoCodec(OverlayNode.schema());
  private final UnaryOperator<Message> wire;
  private final Simulation simulation;
  private final SplittableRandom random;
  private final Population population;
  private final LookupLog log = new LookupLog();
  private final Map<String, Long> byType = new TreeMap<>();
  private final List<ChurnScheduleParser.Event> churn;
  private final Map<String, OverlayNode> byName = new HashMap<>();
  private List<Double> joinMillis = new ArrayList<>();
  private int started;

  private boolean looking;

  /** The number of running nodes. {@code nodeSeconds} is its integral up to {@code countedAt}. */
  private int running;

  private double nodeSeconds;
  private long countedAt;
  private double maintenance;

  /**
   * Creates a simulation.
   *
   * @throws IOException if the latencies or the churn file cannot be read
   */
  public OverlaySimulation(OverlayPlan plan) throws IOException {
    this.plan = plan;
    wire = LargeRings.wire(codec, plan::nodes);
    this.churn =
        plan.churn().isPresent()
            ? ChurnScheduleParser.read(plan.churn().get(), plan.nodes(), plan.duration())
            : List.of();
    Latencies latencies = LargeRings.latencies(plan.latencies(), plan.seed());
    simulation = new Simulation(plan.seed(), latencies, this::inTransit);
    random = new SplittableRandom(plan.seed());
    population = new Population(random);
  }

  private Message inTransit(Message message) {

    if (looking) {
      byType.merge(message.getClass().getSimpleName(), 1L, Long::sum);
    }
    return wire.apply(message);
  }

  /**
   * Forms the ring, and reports the number of active nodes to {@code progress}.
   *
   * @throws IllegalStateException if a node fails to join
   */
  public void form(LongConsumer progress) {
    LargeRings.form(
        simulation, plan.nodes(), i -> start(String.valueOf(i)), population::size, progress);
    simulation.run(SETTLING);
  }

  private void start(String name) {
    Id id = Id.random(random);
    Peer peer = new Peer(id, new Endpoint("node-" + started++, 7400), 1);
    count(1);
    enter(peer, name, simulation.now());
  }

  private void enter(Peer peer, String name, long begun) {
    List<Endpoint> seeds = population.contactPoints();
    simulation.start(
        peer,
        world -> {
          OverlayNode node =
              new OverlayNode(
                  world,
                  codec,
                  peer,
                  (delivery, lookup, responder) -> arrived(peer, delivery, lookup));
          byName.put(name, node);
          population.enter(node, seeds, () -> joined(node, begun));
          return node;
        });
  }

  private void joined(OverlayNode node, long begun) {

    joinMillis.add((simulation.now() - begun) / 1e6);
    if (looking) {
      endLater(node);
    }
  }

  private void endLater(OverlayNode node) {
    plan.session()
        .map(mean -> plan.sessions().draw(mean, random))
        .ifPresent(session -> simulation.at(session, () -> end(node)));
  }

  private void end(OverlayNode node) {
    if (looking) {
      vanish(node);
      start("successor " + started);
    }
  }

  private void vanish(OverlayNode node) {
    count(-1);
    simulation.vanish(node.id());
    population.remove(node);
  }

  private void follow(ChurnScheduleParser.Event event) {
    if (event.joins()) {
      start(event.node());
    } else {
      Optional.ofNullable(byName.remove(event.node())).ifPresent(this::vanish);
    }
  }

  /** Changes the number of running nodes. */
  private void count(int more) {
    nodeSeconds += looking ? running * ((simulation.now() - countedAt) / 1e9) : 0;
    countedAt = simulation.now();
    running += more;
  }

  /**
   * Looks up random keys from random nodes at regular intervals, and reports the count to {@code
   * progress}.
   */
  public void lookUp(LongConsumer progress) {
    simulation.network().lose(plan.loss());
    count(0);
    looking = true;
    List<Double> joinsBefore = joinMillis;
    joinMillis = new ArrayList<>();
    population.all().forEach(this::endLater);
    churn.forEach(event -> simulation.at(event.at(), () -> follow(event)));
    long before = simulation.messages();
    long start = simulation.now();
    double gap = plan.duration().toNanos() / (double) Math.max(1, plan.lookups());
    for (int i = 0; i < plan.lookups(); i++) {
      passUntil(start + (long) (i * gap));
      if (population.size() > 0) {
        OverlayNode by = population.any();
        log.begin(i, by.id(), simulation.now());
        by.startLookup(Id.random(random), new Lookup(i));
      }
      progress.accept(i + 1L);
    }
    passUntil(start + plan.duration().toNanos());
    count(0);
    looking = false;
    long lookups = byType.getOrDefault(RoutingMessage.Hop.class.getSimpleName(), 0L);
    maintenance = (simulation.messages() - before - lookups) / nodeSeconds;
    joinMillis = joinMillis.isEmpty() ? joinsBefore : joinMillis;
    simulation.runUntil(() -> !log.hasOpen(), Lookup.MAX_DURATION);
  }

  private void passUntil(long time) {
    simulation.run(Duration.ofNanos(time - simulation.now()));
  }

  private void arrived(Peer at, Delivery delivery, Lookup lookup) {
    if (!at.id().equals(population.owner(delivery.key()))) {
      log.misdelivered(lookup.number());
    }
    log.arrived(lookup.number(), at.id(), delivery.hops(), simulation.now(), simulation::direct);
  }

  /** Prints every later message that carries the lookup with this number. */
  public void traceLookup(int number, Consumer<String> lines) {
    simulation.watch(new MessageTrace(codec, OptionalInt.of(number), Optional.empty(), lines));
  }

  /** Prints every later message from or to the node with this host name. */
  public void traceNode(String host, Consumer<String> lines) {
    simulation.watch(new MessageTrace(codec, OptionalInt.empty(), Optional.of(host), lines));
  }

  public OverlayReport report() {
    Map<String, Double> rates = new TreeMap<>();
    byType.forEach((type, count) -> rates.put(type, count / nodeSeconds));
    return new OverlayReport(
        plan.nodes(),
        log.figures(population::contains),
        Distribution.of(joinMillis),
        population.refusals().size(),
        maintenance,
        rates,
        simulation.messages(),
        simulation.now() / 1e9,
        simulation.traceHash());
  }
}
