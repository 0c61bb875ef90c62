package io.kringle.workloads.pubsub;

import io.kringle.TopicMessage;
import io.kringle.sim.Figure;
import io.kringle.sim.RunContext;
import io.kringle.sim.fleet.DerivedHeaders;
import io.kringle.sim.fleet.RingContext;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * Records the publishes, deliveries and anycasts of a simulation, and checks the guarantees of
 * topics.
 *
 * <p>Every message has a unique text. A sequence number must always map to the same text, on every
 * node. A text must have one number, however often it is published with the same key.
 */
final class TopicsChecker {
  private static final String DELIVERY = "delivery";

  static final Figure PUBLISHED = Figure.total("published", "acknowledged publishes");
  static final Figure DELIVERED = Figure.total("delivered", "deliveries to subscribers");
  static final Figure LOST =
      Figure.total("lost", "messages that a subscriber or group never received");
  static final Figure DUPLICATED =
      Figure.total("duplicated", "duplicate messages: delivered twice, or stored twice in a topic");
  static final Figure REORDERED = Figure.total("reordered", "messages delivered out of order");
  static final Figure BEYOND_RETENTION =
      Figure.total("beyond_retention", "messages kept beyond the retention limit");
  static final Figure ANYCASTS = Figure.total("anycasts", "anycasts sent");
  static final Figure HANDLED_TWICE =
      Figure.total(
          "handled_twice",
          "non-idempotent anycasts that more subscribers handled than the sender allowed");
  static final Figure ENDED_BY_GAP = Figure.total("ended_by_gap", "consumers that a gap has ended");
  static final Figure NO_ACCEPTOR =
      Figure.total("no_acceptor", "anycasts that no subscriber accepted");
  static final Figure HANDLED =
      Figure.total("group_handled", "messages acknowledged by members of consumer groups");
  static final Figure HANDLED_AGAIN =
      Figure.total(
          "group_handled_again",
          "messages that a consumer group acknowledged again after a redelivery");
  static final Figure DEAD_LETTERS =
      Figure.total("group_dead_letters", "messages that consumer groups gave up on (dead letters)");
  static final Figure GROUP_MISSED =
      Figure.total("group_missed", "messages that a topic was set to drop before a group got them");
  static final Figure OVERTAKEN =
      Figure.total("overtaken", "messages that a later one of their ordering key overtook");
  static final Figure FILTERED = Figure.total("filtered", "deliveries to consumers with a filter");
  static final Figure REWINDS = Figure.total("rewinds", "rewinds of running consumer groups");
  static final Figure AT_QUOTA =
      Figure.total("at_quota", "publishes rejected at the quota of a backlog");
  static final Figure DELIVERY_P50 =
      new Figure(
          "delivery_ms_p50",
          "median time from publish to delivery",
          all -> all.percentile(DELIVERY, 50) / 1e6);
  static final Figure DELIVERY_P99 =
      new Figure(
          "delivery_ms_p99",
          "99th percentile of the time from publish to delivery",
          all -> all.percentile(DELIVERY, 99) / 1e6);
  static final Figure MAX_DEPTH =
      Figure.maximum("tree_depth_max", "maximum depth of a topic's delivery tree");
  static final Figure MAX_FAN_OUT =
      Figure.maximum(
          "fanout_max", "maximum number of nodes to which one node forwards a topic's messages");
  static final List<Figure> FIGURES =
      List.of(
          PUBLISHED,
          DELIVERED,
          LOST,
          DUPLICATED,
          REORDERED,
          BEYOND_RETENTION,
          ANYCASTS,
          HANDLED_TWICE,
          ENDED_BY_GAP,
          NO_ACCEPTOR,
          HANDLED,
          HANDLED_AGAIN,
          DEAD_LETTERS,
          GROUP_MISSED,
          OVERTAKEN,
          FILTERED,
          REWINDS,
          AT_QUOTA,
          DELIVERY_P50,
          DELIVERY_P99,
          MAX_DEPTH,
          MAX_FAN_OUT);

  private final RunContext context;
  private final Map<String, TreeMap<Long, String>> topics = new HashMap<>();
  private final Map<String, Long> numbers = new HashMap<>();
  private final Map<String, Publication> publications = new LinkedHashMap<>();
  private final Map<String, Long> acknowledgedNanos = new HashMap<>();

  /** By text, the number of publish attempts that did not definitely fail. */
  private final Map<String, Integer> mayBePublished = new HashMap<>();

  private final Map<String, Offered> offers = new LinkedHashMap<>();

  TopicsChecker(RunContext context) {
    this.context = context;
  }

  record Publication(String topic, String text, long at) {}

  /** Returns whether a message fails at every group member in runs with poison. */
  static boolean isPoison(String text) {
    return text.endsWith("7");
  }

  Publication publish(String topic) {
    Publication publication =
        new Publication(topic, "message %d".formatted(publications.size()), context.now());
    publications.put(publication.text(), publication);
    mayBePublished.put(publication.text(), 0);
    return publication;
  }

  void tried(Publication publication) {
    mayBePublished.merge(publication.text(), 1, Integer::sum);
  }

  void unpublished(Publication publication) {
    mayBePublished.merge(publication.text(), -1, Integer::sum);
  }

  void acknowledged(Publication publication, long number) {
    context.count(
        PUBLISHED,
        acknowledgedNanos.putIfAbsent(publication.text(), context.now()) == null ? 1 : 0);
    seen(publication.topic(), number, publication.text());
  }

  /**
   * Forgets the messages that a backup which began at this time may lack. The restored ring uses
   * their numbers again.
   */
  void restoredFrom(long backupNanos) {
    acknowledgedNanos.values().removeIf(nanos -> nanos >= backupNanos);
    numbers.keySet().retainAll(acknowledgedNanos.keySet());
    topics.values().forEach(known -> known.values().retainAll(acknowledgedNanos.keySet()));
  }

  long last(String topic) {
    TreeMap<Long, String> known = topics.getOrDefault(topic, new TreeMap<>());
    return known.isEmpty() ? 0 : known.lastKey();
  }

  /** Checks a message that anybody has seen with this sequence number. */
  void seen(String topic, long number, String text) {
    String before = topics.computeIfAbsent(topic, any -> new TreeMap<>()).put(number, text);
    if (before != null && !before.equals(text)) {
      context.count(DUPLICATED);
      context.fail(
          "topic %s assigned two different messages, '%s' and '%s', the same sequence number %d"
              .formatted(topic, before, text, number));
    }
    Long other = numbers.put(text, number);
    if (other != null && other != number) {
      context.count(DUPLICATED);
      context.fail(
          "topic %s stored the message '%s' twice, with the sequence numbers %d and %d"
              .formatted(topic, text, other, number));
    }
    if (!publications.containsKey(text)) {
      context.fail(
          "topic %s has the message '%s', which was never published".formatted(topic, text));
    }
  }

  void delivered(String topic, long number, String text, long confirmedAt) {
    context.count(DELIVERED);
    seen(topic, number, text);
    Publication publication = publications.get(text);
    if (publication != null && publication.at() >= confirmedAt) {
      context.measured().latency(DELIVERY, context.now() - publication.at());
    }
  }

  void lost(long count, String subscriber) {
    if (count > 0) {
      context.count(LOST, count);
      context.fail(count + " messages were never delivered to " + subscriber);
    }
  }

  void duplicated(long number, String subscriber) {
    context.count(DUPLICATED);
    context.fail("message " + number + " was delivered twice to " + subscriber);
  }

  void reordered(long number, String subscriber) {
    context.count(REORDERED);
    context.fail("message " + number + " was delivered out of order to " + subscriber);
  }

  void beyond(long count, String topic) {
    if (count > 0) {
      context.count(BEYOND_RETENTION, count);
      context.fail("%s exceeds its retention limit by %d messages".formatted(topic, count));
    }
  }

  /**
   * Checks that a subscription starts before every message that was published after its
   * confirmation.
   */
  void checkBegin(String topic, long first, long confirmedAt, String subscriber) {
    long early =
        publications.values().stream()
            .filter(each -> each.topic().equals(topic) && each.at() > confirmedAt)
            .filter(each -> numbers.getOrDefault(each.text(), first) < first)
            .count();
    lost(
        early,
        subscriber + ", which missed messages published after its subscription was confirmed");
  }

  void acknowledgedByMember(boolean again) {
    context.count(HANDLED);
    context.count(HANDLED_AGAIN, again ? 1 : 0);
  }

  /** Checks a dead letter. */
  void deadLettered(String text, String group) {
    context.count(DEAD_LETTERS);
    if (!numbers.containsKey(text) || !isPoison(text)) {
      context.fail(
          "consumer group %s moved the message '%s' to its dead-letter topic, although the simulation did not make that message fail"
              .formatted(group, text));
    }
  }

  /** Counts the messages published after {@code since} whose number and text match. */
  long count(String topic, long since, BiPredicate<Long, String> matches) {
    return topics.getOrDefault(topic, new TreeMap<>()).entrySet().stream()
        .filter(each -> matches.test(each.getKey(), each.getValue()))
        .map(each -> publications.get(each.getValue()))
        .filter(publication -> publication != null && publication.at() > since)
        .count();
  }

  /** Checks a delivery to a consumer that may have a filter. */
  void filtered(TopicMessage message, String keyPrefix, String consumer) {
    context.count(FILTERED, keyPrefix.isEmpty() ? 0 : 1);
    if (!DerivedHeaders.matches(message.text(), keyPrefix)) {
      context.fail(
          "message %d has passed the filter of %s".formatted(message.sequence(), consumer));
    }
  }

  void rewound() {
    context.count(REWINDS);
  }

  void overtaken(String how) {
    context.count(OVERTAKEN);
    context.fail(how);
  }

  void missedByGroup(long count) {
    context.count(GROUP_MISSED, count);
  }

  /**
   * Decides whether a new consumer asks for gaps. After the faults all do, so that they catch up.
   */
  static boolean drawAsksForGaps(RingContext context) {
    return context.haveFaultsEnded() || context.random().chance(0.5);
  }

  void endedByGap(boolean isExpected, String consumer) {
    context.count(ENDED_BY_GAP, 1);
    if (!isExpected) {
      context.fail(consumer + " was ended by a gap that it had asked for, or that did not exist");
    }
  }

  static final class Offered {
    private final String text;
    private final int acceptors;
    private final boolean idempotent;
    private int handled;
    private boolean isUnhandled;

    private Offered(String text, int acceptors, boolean idempotent) {
      this.text = text;
      this.acceptors = acceptors;
      this.idempotent = idempotent;
    }

    String text() {
      return text;
    }
  }

  Offered offer(int acceptors, boolean idempotent) {
    Offered offered = new Offered("offer %d".formatted(offers.size()), acceptors, idempotent);
    context.count(ANYCASTS);
    offers.put(offered.text, offered);
    return offered;
  }

  void handled(String text) {
    Offered offered = offers.get(text);
    if (offered == null) {
      context.fail("a subscriber received the anycast '" + text + "', which was never sent");
    } else {
      offered.handled++;
      context.count(
          HANDLED_TWICE, !offered.idempotent && offered.handled == offered.acceptors + 1 ? 1 : 0);
    }
  }

  /** Records the failure of an anycast. {@code isUnhandled} means that it had no effect. */
  void anycastFailed(Offered offered, boolean isUnhandled, boolean wasRefused) {

    offered.isUnhandled = isUnhandled;
    context.count(NO_ACCEPTOR, wasRefused ? 1 : 0);
  }

  /** Checks the anycasts and the publishes against the responses that their senders got. */
  void checkOutcomes() {
    for (Offered each : offers.values()) {
      if (!each.idempotent && each.handled > each.acceptors) {
        context.fail(
            "the anycast '%s' was handled %d times, more often than its sender allowed"
                .formatted(each.text, each.handled));
      }
      if (!each.idempotent && each.isUnhandled && each.handled > 0) {
        context.fail(
            "the anycast '%s' was handled, although its sender was told that no subscriber had handled it"
                .formatted(each.text));
      }
    }
    for (Publication each : publications.values()) {
      if (mayBePublished.getOrDefault(each.text(), 0) == 0 && numbers.containsKey(each.text())) {
        context.fail(
            "the message '%s' was published, although its publisher was told that it had not been"
                .formatted(each.text()));
      }
    }
  }
}
