package io.kringle.workloads.pubsub.trees;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.pubsub.TopicOperations.Subscription;
import io.kringle.pubsub.TopicsStats;
import io.kringle.pubsub.runtime.TopicsLayer;
import io.kringle.ring.Id;
import io.kringle.sim.Distribution;
import io.kringle.sim.stack.StackNode;
import io.kringle.testkit.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * Measures the multicast trees of topics in a large, fault-free ring: the latency relative to the
 * direct path, the copies that a node sends, and the number of trees per node.
 *
 * <p>Call {@link #form}, {@link #subscribe}, {@link #publish} and {@link #report} in this order.
 */
public final class TreesSimulation {
  private static final Duration SUBSCRIBING = Duration.ofSeconds(30);
  private static final Duration MAX_CONFIRMING = Duration.ofSeconds(30);
  private static final Duration ROUND_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MAX_DELIVERY = Duration.ofSeconds(30);
  private static final Bytes MESSAGE = Bytes.utf8("one message of a topic");

  private final TreesPlan plan;
  private final SplittableRandom random;
  private final TreesRing ring;
  private final Simulation simulation;
  private final TreesLog log;
  private int confirmed;

  /**
   * Creates a simulation.
   *
   * @throws IOException if the latencies cannot be read
   */
  public TreesSimulation(TreesPlan plan) throws IOException {
    this(plan, new TreesRing(plan));
  }

  /** Creates a simulation on a ring that may have formed already. */
  TreesSimulation(TreesPlan plan, TreesRing ring) {
    this.plan = plan;
    this.ring = ring;
    random = new SplittableRandom(~plan.seed());
    simulation = ring.simulation();
    log = new TreesLog(simulation);
    simulation.watch(log);
  }

  public TreesPlan plan() {
    return plan;
  }

  /**
   * Joins the nodes until each leads its arc, and reports their number to {@code progress}.
   *
   * @throws IllegalStateException if the ring does not form
   */
  public void form(LongConsumer progress) {
    ring.form(progress);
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
    StackNode root = ring.root(topic);
    root.layer(TopicsLayer.class)
        .topics()
        .subscribe(topic, log.witness(), (Result<Subscription> done) -> {});
    for (StackNode node : someNodes()) {
      simulation.at(
          Duration.ofNanos(random.nextLong(SUBSCRIBING.toNanos())),
          () -> subscribe(topic, root, node));
    }
  }

  private void subscribe(String topic, StackNode root, StackNode node) {
    Id self = TreesRing.id(node);
    node.layer(TopicsLayer.class)
        .topics()
        .subscribe(topic, log.subscriber(TreesRing.id(root), self), this::subscribed);
  }

  private void subscribed(Result<Subscription> done) {
    confirmed += done.isOk() ? 1 : 0;
  }

  /** Draws the subscribers of a topic with a partial Fisher-Yates shuffle. */
  private List<StackNode> someNodes() {
    List<StackNode> nodes = new ArrayList<>(ring.nodes());
    for (int i = 0; i < plan.subscribers(); i++) {
      int other = i + random.nextInt(nodes.size() - i);
      StackNode chosen = nodes.get(other);
      nodes.set(other, nodes.get(i));
      nodes.set(i, chosen);
    }
    return nodes.subList(0, plan.subscribers());
  }

  /**
   * Publishes one message per topic and second from random nodes, and reports the deliveries to
   * {@code progress}.
   */
  public void publish(LongConsumer progress) {
    List<StackNode> nodes = ring.nodes();
    Duration gap = ROUND_INTERVAL.dividedBy(plan.topics());
    for (int round = 0; round < plan.messages(); round++) {
      for (String topic : topics()) {
        StackNode publisher = nodes.get(random.nextInt(nodes.size()));
        publisher.layer(TopicsLayer.class).topics().publish(topic, MESSAGE, done -> {});
        simulation.run(gap);
      }
      progress.accept(log.delivered());
    }
    simulation.runUntil(() -> log.delivered() >= plan.deliveries(), MAX_DELIVERY);
    progress.accept(log.delivered());
  }

  public TreesReport report() {
    List<TopicsStats> stats =
        ring.nodes().stream().map(node -> node.layer(TopicsLayer.class).topics().stats()).toList();
    return new TreesReport(
        plan,
        log.published(),
        log.delivered(),
        log.repeated(),
        log.deliveries(),
        log.direct(),
        log.copies(),
        Distribution.of(stats.stream().map(TopicsStats::depth).toList()),
        Distribution.of(stats.stream().map(TopicsStats::topics).toList()),
        simulation.messages(),
        simulation.now() / 1e9,
        simulation.traceHash());
  }
}
