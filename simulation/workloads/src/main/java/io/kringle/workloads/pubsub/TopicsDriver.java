package io.kringle.workloads.pubsub;

import io.kringle.Retention;
import io.kringle.Retention.WhenFull;
import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.node.config.StackConfig;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.TopicsStats;
import io.kringle.pubsub.runtime.TopicsLayer;
import io.kringle.ring.Id;
import io.kringle.sim.FaultKind;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import io.kringle.sim.run.Run;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Publishes, anycasts and broadcasts in a simulation, to subscribers and consumer groups that come
 * and go. Each topic has a group. Every second one has a low retention limit, and often a low quota
 * for its backlog. At the end, all must have caught up, and a new subscriber must receive exactly
 * the retained messages.
 */
public final class TopicsDriver implements Driver {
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

  public static final Provider PROVIDER = new Provider(TopicsChecker.PUBLISHED, TopicsDriver::new);

  public static final Workload WORKLOAD =
      new Workload(
          "topics",
          "Publish and anycast messages on a few topics under random faults. Check that subscribers"
              + " receive each message once and in order, that durable subscribers and groups catch"
              + " up, that a message that always fails is dead-lettered once, that an anycast is"
              + " handled by no more subscribers than its sender allowed, and that retention limits"
              + " hold.",
          WorkloadOption.ofFaultyRing(SUBSCRIBERS, TOPICS, MESSAGES),
          TopicsChecker.FIGURES,
          Run.of(PROVIDER)::run);

  /** Deep trees, and subscribers that fall behind the history of every node, are frequent. */
  private static final List<Integer> FAN_OUTS = List.of(1, 2, 16);

  private static final List<Integer> HISTORIES = List.of(1, 8, 256);
  private static final List<Integer> KEPT = List.of(1, 5, 50);

  private static final List<Long> QUOTAS =
      List.of(1_000L, 4_000L, Retention.DEFAULT.backlogBytes());
  private static final List<String> KEY_PREFIXES = List.of("key", "key 1");
  private static final double GROUP_FILTERS = 0.25;
  private static final double DROPS = 0.3;

  /** In every fourth seed, bursts go to topics with close ids, whose appends share requests. */
  private static final int DENSE_INTERVAL = 4;

  private static final double IS_DURABLE = 0.3;
  private static final double IS_BROADCAST = 0.05;
  private static final double REWINDS = 0.03;

  private final RingContext context;
  private final SeededRandom random;
  private final TopicsConfig settings;
  private final Retention limited;
  private final TopicsChecker checker;
  private final BroadcastChecker broadcasts;
  private final List<String> topics;
  private final TopicsPublisher publisher;
  private final List<TopicsSubscriber> subscribers = new ArrayList<>();
  private final List<ConsumerGroupChecker> groups = new ArrayList<>();
  private final List<FilteredSubscriber> filtered = new ArrayList<>();
  private final List<SimulatedRewind> rewinds = new ArrayList<>();

  private TopicsDriver(RingContext context) {
    this.context = context;
    random = context.random();
    settings =
        context.hasOperator()
            ? TopicsConfig.DEFAULT
            : TopicsConfig.DEFAULT
                .withFanOut(random.pick(FAN_OUTS))
                .withHistory(random.pick(HISTORIES));
    limited =
        new Retention(random.pick(KEPT), Retention.DEFAULT.bytes(), Retention.DEFAULT.age())
            .backlog(
                random.pick(QUOTAS), random.chance(DROPS) ? WhenFull.DROP_OLDEST : WhenFull.REJECT);
    context.log(settings + "; every second topic has " + limited);
    checker = new TopicsChecker(context);
    broadcasts = new BroadcastChecker(context);
    boolean isDense = !context.isLight() && context.config().seed() % DENSE_INTERVAL == 0;
    topics = names(context.config().get(TOPICS), isDense);
    publisher = new TopicsPublisher(context, topics, checker, isDense);
  }

  private static List<String> names(int count, boolean areClose) {
    Id first = Id.ofKey("topic 0");
    return IntStream.iterate(0, number -> number + 1)
        .mapToObj(number -> "topic " + number)
        .filter(name -> !areClose || Id.ofKey(name).sharedPrefix(first) > 1)
        .limit(count)
        .toList();
  }

  @Override
  public StackConfig configure(StackConfig config) {
    return config.withFeature(settings);
  }

  @Override
  public void install(Application node) {
    if (!node.isClient()) {
      broadcasts.listenAt(node);
    }
  }

  /** The subscribers and groups of a restored ring are there already. */
  @Override
  public void prepare() {
    if (!subscribers.isEmpty()) {
      return;
    }

    for (int topic = 0; topic < topics.size(); topic++) {
      String name = topics.get(topic);
      if (TopicsPublisher.isLimited(topic)) {
        context.insist(
            "the limit of " + name, node -> node.kringle().topics().setRetention(name, limited));
      }
      addGroup(name, drops(topic));
      addFiltered(topic, Optional.of("filter").filter(_ -> random.chance(IS_DURABLE)));
      if (!context.isLight()) {
        addFiltered(topic, Optional.empty());
      }
    }
    for (int i = 0; i < (context.isLight() ? 2 : context.config().get(SUBSCRIBERS)); i++) {
      SubscribeOptions options =
          SubscribeOptions.DEFAULT
              .from(random.chance(0.5) ? new Start.Now() : new Start.Oldest())
              .buffer(random.between(1, 64), 1_000);
      addSubscriber(
          i % topics.size(),
          i == 0 || random.chance(IS_DURABLE) ? options.durable("durable " + i) : options);
    }
  }

  private boolean drops(int topic) {
    return TopicsPublisher.isLimited(topic) && limited.whenFull() == WhenFull.DROP_OLDEST;
  }

  private void addFiltered(int topic, Optional<String> durable) {
    SubscribeOptions options =
        SubscribeOptions.DEFAULT
            .keyPrefix(random.pick(KEY_PREFIXES))
            .buffer(random.between(1, 64), 1_000);
    FilteredSubscriber subscriber =
        new FilteredSubscriber(
            context,
            checker,
            topics.get(topic),
            durable.map(options::durable).orElse(options),
            durable.isPresent() ? drops(topic) : TopicsPublisher.isLimited(topic));
    filtered.add(subscriber);
    subscriber.begin();
  }

  private void addGroup(String topic, boolean drops) {
    boolean isPoisoned =
        !context.hasOperator() && context.config().faults().contains(FaultKind.POISON);
    String keyPrefix = random.chance(GROUP_FILTERS) ? random.pick(KEY_PREFIXES) : "";
    ConsumerGroupChecker group =
        new ConsumerGroupChecker(
            checker, topic, "sharers of " + topic, keyPrefix, isPoisoned, drops);
    groups.add(group);
    // A restore would undo a rewind, and a topic that drops messages may turn it into a skip.
    if (!context.hasOperator() && !drops) {
      rewinds.add(new SimulatedRewind(context, checker, group));
    }
    for (int i = 0; i < (context.isLight() ? 2 : 3); i++) {
      new SimulatedConsumer(context, checker, group).begin();
    }
  }

  private void addSubscriber(int topic, SubscribeOptions options) {
    SubscriptionChecker.Cursor place =
        new SubscriptionChecker.Cursor(
            topics.get(topic),
            Optional.of(limited.items()).filter(any -> TopicsPublisher.isLimited(topic)),
            options.durable().isPresent(),
            drops(topic));
    TopicsSubscriber subscriber =
        new TopicsSubscriber(subscribers.size(), context, checker, place, options);
    context.log(subscriber.toString());
    subscribers.add(subscriber);
    subscriber.begin();
  }

  @Override
  public Duration interval() {
    return context.config().duration().dividedBy(context.config().get(MESSAGES));
  }

  @Override
  public void act(Application node) {
    if (context.haveFaultsEnded()) {
      return;
    }
    if (random.chance(IS_BROADCAST)) {
      broadcasts.act(node);
    }
    if (!rewinds.isEmpty() && random.chance(REWINDS)) {
      random.pick(rewinds).attempt(node);
    }
    publisher.act(node);
  }

  @Override
  public void check() {
    for (SimulatedMachine member : context.fleet().up()) {
      TopicsStats stats = member.stack().layer(TopicsLayer.class).topics().stats();
      context.measured().max(TopicsChecker.MAX_DEPTH, stats.depth());
      context.measured().max(TopicsChecker.MAX_FAN_OUT, stats.maxChildren());
      if (stats.maxChildren() > settings.fanOut()) {
        context.fail(
            "%s forwards a topic's messages to %d nodes, which exceeds the configured fan-out"
                .formatted(member, stats.maxChildren()));
      }
    }
  }

  @Override
  public void ringDestroyed(long backupNanos) {
    subscribers.forEach(each -> each.ringDestroyed(backupNanos));
    groups.forEach(ConsumerGroupChecker::restored);
    filtered.forEach(FilteredSubscriber::restored);
    checker.restoredFrom(backupNanos);
  }

  @Override
  public void audit() {
    // One more message per topic lets the subscribers detect a final gap.
    topics.forEach(topic ->
        context.insist(
            "a publish on " + topic,
            node -> publisher.publish(node, checker.publish(topic), true)));
    context.complete(this::behind);
    context.complete(this::stillHeld);
    int firstReader = subscribers.size();
    IntStream.range(0, topics.size())
        .forEach(topic -> addSubscriber(topic, SubscribeOptions.DEFAULT.from(new Start.Oldest())));
    context.complete(this::behind);
    IntStream.range(0, topics.size())
        .forEach(topic -> checkKept(topic, subscribers.get(firstReader + topic)));
    if (!context.isLight()) {
      context.awaitStableRing();
      broadcasts.reachAll();
    }
  }

  /** Describes a subscriber or group that has not caught up, if there is one. */
  private Optional<String> behind(Application node) {
    for (ConsumerGroupChecker group : groups) {
      if (group.isPoisoned()) {
        context.onSuccess(
            node.kringle().topics().deadLetters(group.topic(), group.name(), group.lastLetter()),
            group::readLetters);
      }
    }
    return Stream.of(
            subscribers.stream().filter(each -> !each.hasAll()),
            filtered.stream().filter(each -> !each.hasAll()),
            groups.stream().filter(each -> !each.hasAll()))
        .<Object>flatMap(each -> each)
        .findFirst()
        .map(each -> each + " has not received all messages");
  }

  /** Describes a topic that keeps messages for consumers that have caught up, if there is one. */
  private Optional<String> stillHeld(Application node) {
    return IntStream.range(0, topics.size())
        .filter(TopicsPublisher::isLimited)
        .filter(topic ->
            context
                .ask(node, node.kringle().topics().describe(topics.get(topic)))
                .flatMap(status -> status)
                .filter(status -> status.firstSequence() >= firstKept(topic))
                .isEmpty())
        .mapToObj(topic -> topics.get(topic) + " has not released its backlog")
        .findFirst();
  }

  private long firstKept(int topic) {
    return TopicsPublisher.isLimited(topic)
        ? Math.max(1, checker.last(topics.get(topic)) + 1 - limited.items())
        : 1;
  }

  private void checkKept(int topic, TopicsSubscriber reader) {
    long wanted = firstKept(topic);
    long first = reader.present().orElseThrow().first();
    checker.beyond(wanted - first, topics.get(topic));
    checker.lost(
        first - wanted, reader + ", which reads the retained messages at the end of the run");
  }

  @Override
  public void checkHistory() {
    subscribers.forEach(TopicsSubscriber::check);
    groups.forEach(ConsumerGroupChecker::check);
    filtered.forEach(FilteredSubscriber::check);
    broadcasts.check();
    checker.checkOutcomes();
  }
}
