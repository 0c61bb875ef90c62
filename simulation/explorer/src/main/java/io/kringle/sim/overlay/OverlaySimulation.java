package io.kringle.sim.overlay;

import io.kringle.codec.KryoCodec;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.routing.Delivery;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.sim.Distribution;
import io.kringle.sim.LargeRing;
import io.kringle.sim.Report;
import io.kringle.testkit.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Simulates the ring and routing layers of many nodes. The nodes join one by one, settle, and then
 * look up random keys. Each delivery is checked against the sorted list of live members.
 *
 * <p>With sessions, a node vanishes without notice at the end of its session, and a node with a new
 * id starts at that moment. Alternatively a {@link ChurnScheduleParser} says when nodes join and
 * vanish.
 *
 * <p>Call {@link #form}, {@link #lookUp} and {@link #describe} in this order.
 */
public final class OverlaySimulation {
  private static final Duration SETTLING = Duration.ofMinutes(3);

  private final OverlayPlan plan;
  private final Codec codec = new KryoCodec(OverlayNode.schema());
  private final Simulation simulation;
  private final LargeRing<OverlayNode> ring;
  private final LookupLog log;
  private final Map<String, Long> byType = new TreeMap<>();
  private final List<ChurnScheduleParser.Event> churn;
  private final Map<String, OverlayNode> byName = new HashMap<>();

  /** The joins during the lookups or, if no node joined then, before. */
  private List<Double> joinMillis = List.of();

  private boolean looking;

  /** The number of running nodes. {@code nodeSeconds} is its integral up to {@code countedAt}. */
  private int running;

  private double nodeSeconds;
  private long countedAt;

  /** The messages per node and second that carry no lookup, including acknowledgements. */
  private double maintenance;

  /**
   * Creates a simulation.
   *
   * @throws IOException if the latencies or the churn file cannot be read
   */
  public OverlaySimulation(OverlayPlan plan) throws IOException {
    this.plan = plan;
    this.churn =
        plan.churn().isPresent()
            ? ChurnScheduleParser.read(plan.churn().get(), plan.nodes(), plan.duration())
            : List.of();
    ring = new LargeRing<>(plan.seed(), plan.latencies(), codec);
    simulation = ring.simulation();
    log = new LookupLog(simulation);
  }

  /**
   * Forms the ring, and reports the number of active nodes to {@code progress}.
   *
   * @throws IllegalStateException if a node fails to join
   */
  public void form(LongConsumer progress) {
    ring.form(plan.nodes(), i -> start(String.valueOf(i)), SETTLING, progress);
  }

  private void start(String name) {
    Peer peer = ring.newPeer();
    count(1);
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
          return ring.enter(node, () -> endLater(node));
        });
  }

  private void endLater(OverlayNode node) {
    plan.session()
        .filter(mean -> looking)
        .map(mean -> plan.sessions().draw(mean, ring.random()))
        .ifPresent(session -> simulation.at(session, () -> end(node)));
  }

  private void end(OverlayNode node) {
    if (looking) {
      vanish(node);
      start("successor");
    }
  }

  private void vanish(OverlayNode node) {
    count(-1);
    ring.vanish(node);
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
    ring.onSend(message -> byType.merge(message.getClass().getSimpleName(), 1L, Long::sum));
    int joinsBefore = ring.joinMillis().size();
    ring.members().forEach(this::endLater);
    churn.forEach(event -> simulation.at(event.at(), () -> follow(event)));
    long before = simulation.messages();
    long start = simulation.now();
    double gap = plan.duration().toNanos() / (double) Math.max(1, plan.lookups());
    for (int i = 0; i < plan.lookups(); i++) {
      passUntil(start + (long) (i * gap));
      if (ring.size() > 0) {
        OverlayNode by = ring.any();
        log.begin(i, by.id());
        by.startLookup(Id.random(ring.random()), new Lookup(i));
      }
      progress.accept(i + 1L);
    }
    passUntil(start + plan.duration().toNanos());
    count(0);
    looking = false;
    ring.onSend(message -> {});
    long lookups = byType.getOrDefault(RoutingMessage.Hop.class.getSimpleName(), 0L);
    maintenance = (simulation.messages() - before - lookups) / nodeSeconds;
    int first = ring.joinMillis().size() > joinsBefore ? joinsBefore : 0;
    simulation.runUntil(() -> !log.hasOpen(), Lookup.MAX_DURATION);
    joinMillis = ring.joinMillis().stream().skip(first).toList();
  }

  private void passUntil(long time) {
    simulation.run(Duration.ofNanos(time - simulation.now()));
  }

  private void arrived(Peer at, Delivery delivery, Lookup lookup) {
    if (!at.id().equals(ring.owner(delivery.key()).id())) {
      log.misdelivered(lookup.number());
    }
    log.arrived(lookup.number(), at.id(), delivery.hops());
  }

  /** Prints every later message that carries the lookup with this number. */
  public void traceLookup(int number, Consumer<String> lines) {
    simulation.watch(new MessageTrace(codec, OptionalInt.of(number), Optional.empty(), lines));
  }

  /** Prints every later message from or to the node with this host name. */
  public void traceNode(String host, Consumer<String> lines) {
    simulation.watch(new MessageTrace(codec, OptionalInt.empty(), Optional.of(host), lines));
  }

  /** Adds the figures to a report, and returns the first lookups that were lost or misdelivered. */
  public List<Integer> describe(Report report) {
    log.describe(ring::contains, report.add("nodes", plan.nodes()));
    Distribution joins = Distribution.of(joinMillis);
    Report rates = new Report();
    byType.forEach((type, count) -> rates.add(type, count / nodeSeconds));
    report
        .add("maintenance_msgs_per_node_s", maintenance)
        .add("join_ms_p50", joins.p50(), "time that a new node needs to join the ring")
        .add("join_ms_p99", joins.p99())
        .add("joins_failed", ring.refusals().size(), "join attempts that were retried")
        .traffic(simulation)
        .wallTime()
        .peakHeap()
        .traceHash(simulation.traceHash())
        .add("astray", log.astray(), "the first lost or misdelivered lookups")
        .add("messages_by_type", rates, "messages that each node sends per second");
    return log.astray();
  }
}
