package io.kringle.workloads.pubsub;

import io.kringle.Retention;
import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.pubsub.runtime.TopicsLayer;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackNode;
import io.kringle.workloads.pubsub.SubscriptionChecker.Cursor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Manages the subscribers and consumer groups of a simulation. Each topic has a group that retains
 * all messages.
 */
final class TopicConsumers {
  private static final int MEMBERS = 3;
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final double IS_DURABLE = 0.3;

  private final RunContext context;
  private final SimulatedCluster<StackNode> ring;
  private final TopicsChecker checker;
  private final List<String> topics;
  private final Retention limited;
  private final boolean isPoisoned;
  private final List<TopicsSubscriber> subscribers = new ArrayList<>();
  private final List<ConsumerGroupChecker> groups = new ArrayList<>();

  TopicConsumers(
      RunContext context,
      SimulatedCluster<StackNode> ring,
      TopicsChecker checker,
      List<String> topics,
      Retention limited,
      boolean isPoisoned) {
    this.context = context;
    this.ring = ring;
    this.checker = checker;
    this.topics = topics;
    this.limited = limited;
    this.isPoisoned = isPoisoned;
  }

  /** Returns whether a topic has the low retention limit. Every second topic has it. */
  static boolean isLimited(int topic) {
    return topic % 2 == 1;
  }

  void begin(int count) {
    for (int i = 0; i < count; i++) {
      TopicsSubscriber subscriber = subscriber(i);
      subscribers.add(subscriber);
      context.log(subscriber.toString());
      subscriber.begin();
    }
    for (int topic = 0; topic < topics.size(); topic++) {
      if (!isLimited(topic)) {
        beginGroup(
            new ConsumerGroupChecker(
                checker, topics.get(topic), "sharers of topic " + topic, isPoisoned));
      }
    }
    if (isPoisoned) {
      context.every(POLL_INTERVAL, this::readLetters);
    }
  }

  private void readLetters() {
    List<SimulatedProcess<StackNode>> awake = ring.awake();
    if (!awake.isEmpty()) {
      StackNode reader = awake.get(0).runningNode();
      groups.forEach(group -> group.readLetters(reader.layer(TopicsLayer.class).topics()));
    }
  }

  private TopicsSubscriber subscriber(int number) {
    boolean durable = context.random().chance(IS_DURABLE);
    Cursor place = place(number % topics.size(), durable);
    Start from = context.random().chance(0.5) ? new Start.Now() : new Start.Oldest();
    SubscribeOptions plain =
        SubscribeOptions.DEFAULT.from(from).buffer(context.random().between(1, 64), 1_000);
    SubscribeOptions options = durable ? plain.durable("durable " + number) : plain;
    return new TopicsSubscriber(number, context, ring, checker, place, options);
  }

  private Cursor place(int topic, boolean durable) {
    Optional<Integer> kept = isLimited(topic) ? Optional.of(limited.items()) : Optional.empty();
    return new Cursor(topics.get(topic), kept, durable);
  }

  private void beginGroup(ConsumerGroupChecker group) {
    groups.add(group);
    for (int i = 0; i < MEMBERS; i++) {
      new WorkloadConsumer(context, ring, checker, group).begin();
    }
  }

  /** Adds one subscriber per topic that reads from the oldest retained message. */
  List<TopicsSubscriber> addReaders() {
    List<TopicsSubscriber> readers = new ArrayList<>();
    for (int topic = 0; topic < topics.size(); topic++) {
      TopicsSubscriber reader =
          new TopicsSubscriber(
              subscribers.size(),
              context,
              ring,
              checker,
              place(topic, false),
              SubscribeOptions.DEFAULT.from(new Start.Oldest()));
      reader.begin();
      subscribers.add(reader);
      readers.add(reader);
    }
    return readers;
  }

  /** Describes a subscriber or group that has not caught up, if there is one. */
  Optional<String> behind() {
    Optional<Object> subscriber =
        subscribers.stream().filter(each -> !each.hasAll()).findFirst().map(each -> each);
    return subscriber
        .or(() -> groups.stream().filter(each -> !each.hasAll()).findFirst())
        .map(each -> each + " had not received all messages by the deadline");
  }

  void check() {
    subscribers.forEach(TopicsSubscriber::check);
    groups.forEach(ConsumerGroupChecker::check);
  }
}
