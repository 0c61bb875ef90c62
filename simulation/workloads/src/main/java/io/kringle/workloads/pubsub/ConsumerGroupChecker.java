package io.kringle.workloads.pubsub;

import io.kringle.MissedMessages;
import io.kringle.TopicMessage;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.fleet.DerivedHeaders;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * Checks the deliveries to a simulated consumer group. Its members must acknowledge every message
 * published after the first member was confirmed, unless the topic is set to drop messages and a
 * member that has asked for gaps is told. A message is redelivered only if its acknowledgement did
 * not arrive. {@linkplain io.kringle.sim.FaultKind#POISON Poison} messages, and no others, must be
 * dead-lettered once. No message begins before the earlier ones of its ordering key are handled.
 * After a rewind, the members must acknowledge the later messages again.
 */
final class ConsumerGroupChecker {
  private final TopicsChecker checker;
  private final String topic;
  private final String name;
  final String keyPrefix;
  private final boolean isPoisoned;
  private final boolean drops;
  private final Set<Long> dropped = new HashSet<>();
  private final Set<String> acknowledged = new HashSet<>();
  private final TreeMap<Long, String> letters = new TreeMap<>();

  /** For each ordering key, the last message that a handler has begun, and the unfinished ones. */
  private final Map<String, TreeMap<Long, String>> begun = new HashMap<>();

  /** The acknowledgements by number, and those that a rewind has made due again. */
  private final TreeSet<Long> handled = new TreeSet<>();

  private final TreeSet<Long> replayed = new TreeSet<>();

  private boolean isRewound;
  private OptionalLong since = OptionalLong.empty();

  /** The time until which all members stay away. */
  long absentUntil;

  ConsumerGroupChecker(
      TopicsChecker checker,
      String topic,
      String name,
      String keyPrefix,
      boolean isPoisoned,
      boolean drops) {
    this.keyPrefix = keyPrefix;
    this.drops = drops;
    this.checker = checker;
    this.topic = topic;
    this.name = name;
    this.isPoisoned = isPoisoned;
  }

  String topic() {
    return topic;
  }

  String name() {
    return name;
  }

  void confirmed(long now) {
    if (since.isEmpty()) {
      since = OptionalLong.of(now);
    }
  }

  void begun(TopicMessage message) {
    checker.filtered(message, keyPrefix, toString());
    String key = message.orderingKey().orElse(null);
    if (key == null) {
      return;
    }
    TreeMap<Long, String> ofKey = begun.computeIfAbsent(key, _ -> new TreeMap<>());
    ofKey.put(message.sequence(), message.text());
    ofKey
        .headMap(ofKey.lastKey())
        .entrySet()
        .removeIf(each -> isOver(each.getKey(), each.getValue()));
    if (ofKey.size() > 1) {
      checker.overtaken(
          "%s began message %d of '%s' before it had handled message %d"
              .formatted(this, ofKey.lastKey(), key, ofKey.firstKey()));
    }
  }

  private boolean isOver(long number, String text) {
    return acknowledged.contains(text) || cannotHandle(text) || dropped.contains(number);
  }

  /** A restored topic uses its numbers again. */
  void restored() {
    begun.clear();
    handled.clear();
    replayed.clear();
  }

  void acknowledged(TopicMessage message) {
    boolean isRepeat = !acknowledged.add(message.text());
    handled.add(message.sequence());
    boolean isReplay = replayed.remove(message.sequence());
    checker.acknowledgedByMember(isRepeat && !isReplay);
  }

  /** Returns the number of a message that the members have acknowledged. */
  Optional<Long> anyHandled(SeededRandom random) {
    return handled.isEmpty() ? Optional.empty() : Optional.of(random.pick(List.copyOf(handled)));
  }

  /** Notes that a rewind to a message is about to be requested. */
  void rewinding(long next) {
    replayed.addAll(handled.tailSet(next));
  }

  /** Demands no replay of the messages before a number, which the rewind may not have reached. */
  void rewound(long next) {
    replayed.headSet(next).clear();
    isRewound = true;
  }

  /** Without permission to drop, a notice excuses nothing. */
  void missed(MissedMessages gap) {
    if (drops) {
      checker.missedByGroup(gap.count());
      LongStream.range(gap.from(), gap.from() + gap.count()).forEach(dropped::add);
    }
  }

  boolean isPoisoned() {
    return isPoisoned;
  }

  boolean cannotHandle(String text) {
    return isPoisoned && TopicsChecker.isPoison(text);
  }

  /** Returns the number of the last dead letter that is known. */
  long lastLetter() {
    return letters.isEmpty() ? 0 : letters.lastKey();
  }

  void readLetters(List<TopicMessage> found) {

    for (TopicMessage letter : found) {
      String text = letter.text();
      if (letters.containsKey(letter.sequence())) {
        continue;
      }
      if (letters.containsValue(text)) {
        checker.duplicated(letter.sequence(), "the dead letters of " + this);
      }
      letters.put(letter.sequence(), text);
      checker.deadLettered(text, toString());
      acknowledged.add(text);
    }
  }

  private long missing() {
    long unreplayed =
        isRewound ? replayed.stream().filter(number -> !dropped.contains(number)).count() : 0;
    return since.isEmpty()
        ? 0
        : unreplayed
            + checker.count(
                topic,
                since.getAsLong(),
                (number, text) ->
                    DerivedHeaders.matches(text, keyPrefix)
                        && !acknowledged.contains(text)
                        && !dropped.contains(number));
  }

  /** Returns whether the group has a member, and has handled all messages. */
  boolean hasAll() {
    return since.isPresent() && missing() == 0;
  }

  void check() {
    checker.lost(missing(), toString());
  }

  @Override
  public String toString() {
    return "group '%s' of %s".formatted(name, topic);
  }
}
