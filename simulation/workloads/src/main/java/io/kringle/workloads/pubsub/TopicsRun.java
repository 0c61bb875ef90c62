package io.kringle.workloads.pubsub;

import io.kringle.Retention;
import io.kringle.common.Result;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.TopicsStats;
import io.kringle.pubsub.runtime.TopicsLayer;
import io.kringle.ring.Id;
import io.kringle.sim.FaultKind;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackHarness;
import io.kringle.sim.stack.StackNode;
import io.kringle.sim.stack.StackNodeFactory;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Runs one simulation of topics under faults, determined by a random seed. {@link
 * SubscriptionChecker} checks the deliveries.
 *
 * <ol>
 *   <li>The ring forms without faults, and every second topic gets a low retention limit.
 *   <li>Subscribers and publishers start, and then the faults; {@link StackNodeFactory} describes
 *       their limits.
 *   <li>Within {@link #MAX_HEALING} the nodes are one ring with equal replicas, publishers have
 *       their last responses, and subscribers have caught up.
 *   <li>A new subscriber receives exactly the messages that the retention limit keeps.
 * </ol>
 */
public final class TopicsRun {
  static final WorkloadOption SUBSCRIBERS =
      new WorkloadOption("--subscribers", "The number of subscribers", 1, 1_000, 8);
  static final WorkloadOption TOPICS =
      new WorkloadOption("--topics", "The number of topics", 1, 100, 2);

  /**
   * The maximum is below the default retention, so that all messages can be read again at the end.
   */
  static final WorkloadOption MESSAGES =
      new WorkloadOption(
          "--messages", "The approximate number of publishes and anycasts per run", 1, 5_000, 200);

  public static final Workload WORKLOAD =
      new Workload(
          "topics",
          "Publish and anycast messages on a few topics under random faults. Check that"
              + " subscribers receive each message once and in order, that durable subscribers and"
              + " groups catch up, that a message that always fails is dead-lettered once, that an"
              + " anycast is handled by no more subscribers than its sender allowed, and that"
              + " retention limits hold.",
          List.of(
              WorkloadOption.NODES,
              WorkloadOption.CLIENT_NODES,
              WorkloadOption.SECONDS,
              SUBSCRIBERS,
              TOPICS,
              MESSAGES),
          TopicsChecker.FIGURES,
          config -> new TopicsRun(config).run());

  static final Duration MAX_HEALING = Duration.ofMinutes(2);

  private static final Duration LAST_ANSWERS = Duration.ofSeconds(90);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final int LAST_TRIES = 10;

  /** In every fourth seed, bursts go to topics with close ids, whose appends share requests. */
  private static final int DENSE_EVERY = 4;

  private final RunConfig config;
  private final TopicsSettings settings;
  private final RunContext context;
  private final StackHarness harness;
  private final SimulatedCluster<StackNode> ring;
  private final TopicsChecker checker;
  private final List<String> topics;
  private final TopicConsumers audience;
  private final TopicsPublisher publisher;
  private final BroadcastChecker broadcasts;

  TopicsRun(RunConfig config) {
    this.config = config;
    context = config.newContext();
    settings = TopicsSettings.draw(context.random());
    checker = new TopicsChecker(context);
    broadcasts = new BroadcastChecker(context);
    StackNodeFactory stack =
        new StackNodeFactory(context.codec(), settings.stack(), config.filter());
    stack.onAssembled(broadcasts::listenAt);
    harness = new StackHarness(config, context, stack, POLL_INTERVAL);
    ring = harness.ring();
    boolean isDense = config.seed() % DENSE_EVERY == 0;
    topics = names(config.get(TOPICS), isDense);
    audience =
        new TopicConsumers(
            context,
            ring,
            checker,
            topics,
            settings.limited(),
            config.faults().contains(FaultKind.POISON));
    publisher = new TopicsPublisher(context, ring, topics, checker, isDense);
  }

  private static List<String> names(int count, boolean areClose) {
    Id first = Id.ofKey("topic 0");
    return IntStream.iterate(0, number -> number + 1)
        .mapToObj(number -> "topic " + number)
        .filter(name -> !areClose || Id.ofKey(name).sharedPrefix(first) > 1)
        .limit(count)
        .toList();
  }

  RunResult run() {
    return harness.run(this::execute);
  }

  private Optional<String> execute() {
    context.log(settings.toString());
    Optional<String> unhealed =
        harness
            .grow()
            .or(harness::addClients)
            .or(this::limit)
            .or(this::publishUnderFaults)
            .or(this::readAll)
            .or(() -> harness.unsettled(MAX_HEALING))
            .or(() -> broadcasts.reachAll(ring));
    audience.check();
    broadcasts.check();
    checker.checkOutcomes();
    return unhealed;
  }

  private Optional<String> limit() {
    Set<Integer> limited = new HashSet<>();
    for (int topic = 0; topic < topics.size(); topic++) {
      int number = topic;
      if (TopicConsumers.isLimited(topic)) {
        ring.anyAwakeNode()
            .layer(TopicsLayer.class)
            .topics()
            .setRetention(
                topics.get(topic),
                settings.limited(),
                (Result<Retention> done) -> {
                  if (done.isOk()) {
                    limited.add(number);
                  }
                });
      }
    }
    return isSoon(() -> limited.size() == topics.size() / 2)
        ? Optional.empty()
        : Optional.of("the simulation could not set the retention limit of a topic in time");
  }

  private boolean isSoon(BooleanSupplier what) {
    return context.simulation().runUntil(what, LAST_ANSWERS);
  }

  private Optional<String> publishUnderFaults() {
    audience.begin(config.get(SUBSCRIBERS));
    broadcasts.begin(ring);
    publisher.begin(config.duration().dividedBy(config.get(MESSAGES)));
    context.every(POLL_INTERVAL, this::poll);
    harness.injectFaults();
    Optional<String> torn = harness.within(MAX_HEALING, harness::unhealed);
    return torn.or(
            () ->
                isSoon(() -> !publisher.isAwaiting())
                    ? Optional.empty()
                    : Optional.of(
                        "a publisher was still waiting for a response after the faults had ended"))
        .or(this::publishFinalMessages)
        .or(() -> harness.within(MAX_HEALING, audience::behind));
  }

  private void poll() {
    for (SimulatedProcess<StackNode> process : ring.up()) {
      TopicsStats stats = process.runningNode().layer(TopicsLayer.class).topics().stats();
      context.measured().max(TopicsChecker.MAX_DEPTH, stats.depth());
      context.measured().max(TopicsChecker.MAX_FAN_OUT, stats.maxChildren());
    }
    long maxChildren = context.measured().count(TopicsChecker.MAX_FAN_OUT);
    if (maxChildren > settings.stack().features().get(TopicsConfig.class).fanOut()) {
      context.fail(
          "a node forwards a topic's messages to "
              + maxChildren
              + " nodes, which exceeds the configured fan-out");
    }
  }

  /** Publishes one more message per topic, so that subscribers can detect a final gap. */
  private Optional<String> publishFinalMessages() {
    for (String topic : topics) {
      long before = published();
      for (int i = 0; i < LAST_TRIES && published() == before; i++) {
        if (!isSoon(() -> !ring.awake().isEmpty())) {
          return Optional.of(
              "no simulated node was running and unpaused when the final checks began");
        }
        publisher.publish(context.random().pick(ring.awake()), topic);
        isSoon(() -> !publisher.isAwaiting());
      }
      if (published() == before) {
        return Optional.of(
            "after the faults had ended, no message could be published on topic " + topic);
      }
    }
    return Optional.empty();
  }

  private long published() {
    return context.measured().count(TopicsChecker.PUBLISHED);
  }

  private Optional<String> readAll() {
    List<TopicsSubscriber> readers = audience.addReaders();
    Optional<String> behind = harness.within(MAX_HEALING, audience::behind);
    if (behind.isEmpty()) {
      for (int topic = 0; topic < topics.size(); topic++) {
        checkKept(topic, readers.get(topic));
      }
    }
    return behind;
  }

  private void checkKept(int topic, TopicsSubscriber reader) {
    long last = checker.last(topics.get(topic));
    long wanted =
        TopicConsumers.isLimited(topic) ? Math.max(1, last + 1 - settings.limited().items()) : 1;
    long first = reader.present().orElseThrow().first();
    checker.beyond(wanted - first, topics.get(topic));
    checker.lost(
        first - wanted, reader + ", which reads the retained messages at the end of the run");
  }
}
