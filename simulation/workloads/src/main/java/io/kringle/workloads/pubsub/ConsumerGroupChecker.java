package io.kringle.workloads.pubsub;

import io.kringle.MissedMessages;
import io.kringle.TopicMessage;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Checks the deliveries to a simulated consumer group. Its members must acknowledge every message
 * published after the first member was confirmed, unless the topic is set to drop messages and a
 * member that has asked for gaps is told. A message is redelivered only if its acknowledgement did
 * not arrive. {@linkplain io.kringle.sim.FaultKind#POISON Poison} messages, and no others, must be
 * dead-lettered once.
 */
final class ConsumerGroupChecker {
  private final TopicsChecker checker;
  private final String topic;
  private final String name;
  private final boolean isPoisoned;
  private final boolean drops;
  private final Set<Long> dropped = new HashSet<>();
  private final Set<String> acknowledged = new HashSet<>();
  private final TreeMap<Long, String> letters = new TreeMap<>();
  private OptionalLong since = OptionalLong.empty();

  /** The time until which all members stay away. */
  long absentUntil;

  ConsumerGroupChecker(
      TopicsChecker checker, String topic, String name, boolean isPoisoned, boolean drops) {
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

  void acknowledged(String text) {
    checker.acknowledgedByMember(!acknowledged.add(text));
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
    return since.isEmpty()
        ? 0
        : checker.count(
            topic,
            since.getAsLong(),
            (number, text) -> !acknowledged.contains(text) && !dropped.contains(number));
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
