package io.kringle.sim.topics;

import io.kringle.Retention;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.TopicsStats;
import io.kringle.ring.Codec;
import io.kringle.ring.Result;
import io.kringle.sim.ExploreNetwork;
import io.kringle.sim.RunContext;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.SimulationLog;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.faults.FaultKind;
import io.kringle.sim.stack.StackHarness;
import io.kringle.sim.stack.StackNode;
import io.kringle.sim.stack.StackNodeFactory;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * One seed: a ring forms, messages are published and offered on a few topics of it under faults,
 * and every subscriber has to get them as {@link SubscriptionChecker} says.
 *
 * <ol>
 *   <li>Growth, without faults; every second topic is told to keep little.
 *   <li>Subscribers and publishers begin, and then the faults; {@link StackNodeFactory} says what
 *       these leave alone.
 *   <li>Healing: within {@link #MAX_HEALING} the nodes are one ring again, with all replicas equal;
 *       each publisher has its last answer; each subscriber has got all that there is.
 *   <li>A subscriber that comes only then gets all that is kept, and that is as much as was wanted.
 * </ol>
 */
final class TopicsRun {
  /** How long the ring, and then each subscriber, has to be as it should be. */
  static final Duration MAX_HEALING = Duration.ofMinutes(2);

  private static final Duration LAST_ANSWERS = Duration.ofSeconds(90);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final int LAST_TRIES = 10;

  private final TopicsPlan plan;
  private final TopicsSettings settings;
  private final RunContext context;
  private final Simulation simulation;
  private final SeededRandom random;
  private final StackHarness harness;
  private final SimulatedCluster<StackNode> ring;
  private final TopicsChecker checker;
  private final List<String> topics;
  private final TopicConsumers audience;
  private final TopicsPublisher publisher;
  private final TopicsBroadcasts broadcasts;
  private int deepest;
  private int maxChildren;

  /**
   * A run that has not begun.
   *
   * @param codec of all messages
   * @param filter what stands between the nodes and the world
   */
  TopicsRun(long seed, TopicsPlan plan, Codec codec, WorldFilter filter) {
    this.plan = plan;
    random = new SeededRandom(seed);
    simulation = ExploreNetwork.of(seed, codec);
    context = new RunContext(simulation, random, filter, new SimulationLog(simulation));
    settings = TopicsSettings.draw(random);
    checker = new TopicsChecker(simulation::now);
    broadcasts = new TopicsBroadcasts(context, checker);
    StackNodeFactory stack =
        new StackNodeFactory(codec, settings.stack(), filter, broadcasts::listenAt);
    harness = new StackHarness(context, stack, plan.seeds().nodes(), POLL_INTERVAL);
    ring = harness.ring();
    topics = IntStream.range(0, plan.topics()).mapToObj(number -> "topic " + number).toList();
    audience =
        new TopicConsumers(
            context,
            ring,
            checker,
            topics,
            settings.limited(),
            plan.seeds().faults().contains(FaultKind.POISON));
    publisher = new TopicsPublisher(context, ring, topics, checker);
  }

  /** Runs it to its end. */
  TopicsOutcome run() {
    Optional<String> violation = harness.check(this::execute);
    return new TopicsOutcome(
        simulation.seed(),
        violation,
        checker.counts(),
        checker.delays(),
        deepest,
        maxChildren,
        simulation.traceHash(),
        context.log().lines());
  }

  private Optional<String> execute() {
    context.log().add(settings.toString());
    Optional<String> unhealed =
        harness
            .grow(plan.seeds().nodes())
            .or(this::limit)
            .or(this::publishUnderFaults)
            .or(this::readAll)
            .or(() -> harness.unsettled(MAX_HEALING))
            .or(() -> broadcasts.reachAll(ring));
    audience.check();
    broadcasts.check();
    return checker.violation().or(() -> unhealed);
  }

  private Optional<String> limit() {
    Set<Integer> limited = new HashSet<>();
    for (int topic = 0; topic < topics.size(); topic++) {
      int number = topic;
      if (TopicConsumers.isLimited(topic)) {
        pick()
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
        : Optional.of("a topic's retention could not be set");
  }

  private StackNode pick() {
    return random.pick(ring.awake()).node().orElseThrow();
  }

  private boolean isSoon(BooleanSupplier what) {
    return simulation.runUntil(what, LAST_ANSWERS);
  }

  // ---- under faults

  private Optional<String> publishUnderFaults() {
    audience.begin(plan.subscribers());
    broadcasts.begin(ring);
    publisher.begin(plan.seeds().duration().dividedBy(plan.messages()));
    poll();
    harness.injectFaults(plan.seeds().faults(), plan.seeds().duration());
    publisher.stop();
    broadcasts.stop();
    audience.settle();
    Optional<String> torn = harness.within(MAX_HEALING, harness::unhealed);
    return torn.or(
            () ->
                isSoon(() -> !publisher.isAwaiting())
                    ? Optional.empty()
                    : Optional.of("a publisher never got an answer"))
        .or(this::publishFinalMessages)
        .or(() -> harness.within(MAX_HEALING, audience::behind));
  }

  private void poll() {
    for (SimulatedProcess<StackNode> process : ring.up()) {
      TopicsStats stats = process.node().orElseThrow().topicsStats();
      deepest = Math.max(deepest, stats.depth());
      maxChildren = Math.max(maxChildren, stats.maxChildren());
    }
    if (maxChildren > settings.stack().features().get(TopicsConfig.class).tree().fanOut()) {
      checker.violation("a node has " + maxChildren + " children");
    }
    simulation.at(POLL_INTERVAL, this::poll);
  }

  // ---- afterwards

  /** One more message on each topic, so that the last ones are followed by one. */
  private Optional<String> publishFinalMessages() {
    for (String topic : topics) {
      long before = checker.counts().published();
      for (int i = 0; i < LAST_TRIES && checker.counts().published() == before; i++) {
        if (!isSoon(() -> !ring.awake().isEmpty())) {
          return Optional.of("no node is awake");
        }
        publisher.publish(random.pick(ring.awake()), topic);
        isSoon(() -> !publisher.isAwaiting());
      }
      if (checker.counts().published() == before) {
        return Optional.of("nothing can be published on " + topic);
      }
    }
    return Optional.empty();
  }

  /** Reads as new subscribers. */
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
    checker.lost(first - wanted, reader + ", the last to come");
  }
}
