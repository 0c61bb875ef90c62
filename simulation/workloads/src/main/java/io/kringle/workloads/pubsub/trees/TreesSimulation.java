package io.kringle.workloads.pubsub.trees;

import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.node.Schemas;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.TopicOperations.Subscription;
import io.kringle.pubsub.TopicsStats;
import io.kringle.pubsub.runtime.TopicsLayer;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.sim.Distribution;
import io.kringle.sim.LargeRing;
import io.kringle.sim.Report;
import io.kringle.testkit.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * Measures the multicast trees of topics in a large, fault-free ring: the latency relative to the
 * direct path, the copies that a node sends, and the number of trees per node.
 *
 * <p>Call {@link #form}, {@link #subscribe}, {@link #publish} and {@link #describe} in this order.
 */
public final class TreesSimulation {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);
  private static final Duration SUBSCRIBING = Duration.ofSeconds(30);
  private static final Duration MAX_CONFIRMING = Duration.ofSeconds(30);
  private static final Duration ROUND_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MAX_DELIVERY = Duration.ofSeconds(30);
  private static final Bytes MESSAGE = Bytes.utf8("one message of a topic");
  private static final double MAX_STRETCH = 1.7;
  private static final int MAX_COPIES = 16;
  private static final double MAX_TREES = 5;

  private final TreesPlan plan;
  private final SplittableRandom random;
  private final Codec codec = new KryoCodec(Schemas.all());
  private final LargeRing<TreeNode> ring;
  private final Simulation simulation;
  private final TreesLog log;
  private int confirmed;

  /**
   * Creates a simulation.
   *
   * @throws IOException if the latencies cannot be read
   */
  public TreesSimulation(TreesPlan plan) throws IOException {
    this.plan = plan;
    ring = new LargeRing<>(plan.seed(), plan.latencies(), codec);
    random = new SplittableRandom(~plan.seed());
    simulation = ring.simulation();
    log = new TreesLog(simulation);
    simulation.watch(log);
  }

  public TreesPlan plan() {
    return plan;
  }

  /** Returns the virtual time since the start. */
  Duration elapsed() {
    return Duration.ofNanos(simulation.now());
  }

  /**
   * Joins the nodes until each leads its arc, and reports their number to {@code progress}.
   *
   * @throws IllegalStateException if the ring does not form
   */
  public void form(LongConsumer progress) {
    ring.grow(plan.nodes(), number -> start(ring.newPeer()), progress);
    long end = simulation.now() + LargeRing.MAX_FORMING.toNanos();
    for (Optional<String> reason = unformed(); reason.isPresent(); reason = unformed()) {
      if (simulation.now() >= end) {
        throw new IllegalStateException(reason.get());
      }
      simulation.run(POLL_INTERVAL);
      progress.accept(ring.size());
    }
  }

  private void start(Peer peer) {
    simulation.start(peer, world -> ring.enter(new TreeNode(world, codec, peer), () -> {}));
  }

  private Optional<String> unformed() {
    if (!ring.refusals().isEmpty()) {
      return Optional.of("a node failed to join: " + ring.refusals().get(0));
    }
    if (ring.size() < plan.nodes()) {
      return Optional.of(
          plan.nodes() - ring.size() + " simulated nodes have not joined the ring yet");
    }
    long idle = ring.members().stream().filter(node -> !leads(node, node.id())).count();
    return idle == 0
        ? Optional.empty()
        : Optional.of(idle + " nodes are not yet the leader of their own arc (key range)");
  }

  private static boolean leads(TreeNode node, Id key) {
    return node.arcs().stream()
        .filter(arc -> arc.arc().contains(key))
        .anyMatch(arc -> arc.leader().filter(node.id()::equals).isPresent());
  }

  private static TopicOperations topicsOf(TreeNode node) {
    return node.layer(TopicsLayer.class).topics();
  }

  /**
   * Subscribes random nodes at random times, and reports the confirmations to {@code progress}.
   *
   * @throws IllegalStateException if a subscription is not confirmed
   */
  public void subscribe(LongConsumer progress) {
    topics().forEach(this::subscribe);
    long end = simulation.now() + SUBSCRIBING.plus(MAX_CONFIRMING).toNanos();
    long all = plan.subscriptions();
    while (confirmed < all && simulation.now() < end) {
      simulation.run(ROUND_INTERVAL);
      progress.accept(confirmed);
    }
    if (confirmed < all) {
      throw new IllegalStateException(
          all
              - confirmed
              + " subscriptions were not confirmed in time, so the measurement cannot start");
    }
  }

  private List<String> topics() {
    return IntStream.range(0, plan.topics()).mapToObj(number -> "topic " + number).toList();
  }

  private void subscribe(String topic) {
    TreeNode root = ring.owner(Id.ofKey(topic));
    if (!leads(root, Id.ofKey(topic))) {
      throw new IllegalStateException(root.ring().self() + " does not lead " + topic);
    }
    topicsOf(root).subscribe(topic, log.witness(), (Result<Subscription> done) -> {});
    for (TreeNode node : someNodes()) {
      simulation.at(
          Duration.ofNanos(random.nextLong(SUBSCRIBING.toNanos())),
          () ->
              topicsOf(node)
                  .subscribe(topic, log.subscriber(root.id(), node.id()), this::subscribed));
    }
  }

  private void subscribed(Result<Subscription> done) {
    confirmed += done.isOk() ? 1 : 0;
  }

  /** Draws the subscribers of a topic with a partial Fisher-Yates shuffle. */
  private List<TreeNode> someNodes() {
    List<TreeNode> nodes = new ArrayList<>(ring.members());
    for (int i = 0; i < plan.subscribers(); i++) {
      Collections.swap(nodes, i, i + random.nextInt(nodes.size() - i));
    }
    return nodes.subList(0, plan.subscribers());
  }

  /**
   * Publishes one message per topic and second from random nodes, and reports the deliveries to
   * {@code progress}.
   */
  public void publish(LongConsumer progress) {
    List<TreeNode> nodes = ring.members();
    Duration gap = ROUND_INTERVAL.dividedBy(plan.topics());
    for (int round = 0; round < plan.messages(); round++) {
      for (String topic : topics()) {
        TreeNode publisher = nodes.get(random.nextInt(nodes.size()));
        topicsOf(publisher).publish(topic, MESSAGE, done -> {});
        simulation.run(gap);
      }
      progress.accept(log.delivered());
    }
    simulation.runUntil(() -> log.delivered() >= plan.deliveries(), MAX_DELIVERY);
    progress.accept(log.delivered());
  }

  /** Adds the figures to a report, and returns whether they meet the targets. */
  public boolean describe(Report report) {
    List<TopicsStats> stats =
        ring.members().stream()
            .map(node -> node.layer(TopicsLayer.class).topics().stats())
            .toList();
    // A node counts as a subscriber, a forwarder or a root.
    Distribution trees = Distribution.of(stats.stream().map(TopicsStats::topics).toList());
    report
        .add("nodes", plan.nodes())
        .add("topics", plan.topics())
        .add("subscribers", plan.subscribers(), "per topic");
    log.describe(plan.deliveries(), report);
    report
        .add("tree_depth_max", stats.stream().mapToInt(TopicsStats::depth).max().orElse(0))
        .add("trees_per_node_mean", trees.mean())
        .add("trees_per_node_max", (int) trees.max())
        .add(
            "trees_ratio",
            trees.mean() == 0 ? 0 : trees.max() / trees.mean(),
            "topics relayed by the busiest node, divided by the mean per node");
    boolean isMet = meetsTargets(report);
    report
        .add("targets_met", isMet)
        .traffic(simulation)
        .wallTime()
        .peakHeap()
        .traceHash(simulation.traceHash());
    return isMet;
  }

  static boolean meetsTargets(Report report) {
    return report.number("missing") == 0
        && report.number("repeated") == 0
        && report.number("stretch") <= MAX_STRETCH
        && report.number("copies_max") <= MAX_COPIES
        && report.number("trees_ratio") <= MAX_TREES;
  }
}
