package io.kringle.workloads.pubsub;

import io.kringle.common.Result;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.TopicOperations;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks the deliveries to a simulated consumer group. Its members must acknowledge every message
 * published after the first member was confirmed. A message is redelivered only if its
 * acknowledgement did not arrive. {@linkplain io.kringle.sim.FaultKind#POISON Poison} messages, and
 * no others, must be dead-lettered once.
 */
final class ConsumerGroupChecker {
  private final TopicsChecker checker;
  private final String topic;
  private final String name;
  private final boolean isPoisoned;
  private final Set<Long> acknowledged = new HashSet<>();
  private final TreeMap<Long, String> letters = new TreeMap<>();
  private OptionalLong since = OptionalLong.empty();

  ConsumerGroupChecker(TopicsChecker checker, String topic, String name, boolean isPoisoned) {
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

  void acknowledged(long number) {
    checker.acknowledgedByMember(!acknowledged.add(number));
  }

  boolean isPoisoned() {
    return isPoisoned;
  }

  boolean cannotHandle(String text) {
    return isPoisoned && TopicsChecker.isPoison(text);
  }

  void readLetters(TopicOperations topics) {
    if (isPoisoned) {
      long last = letters.isEmpty() ? 0 : letters.lastKey();
      topics.read(new GroupName(topic, name).deadLetters(), last, this::read);
    }
  }

  private void read(Result<List<TopicOperations.Event>> page) {
    List<TopicOperations.Event> found =
        page.fold(some -> some, failure -> List.<TopicOperations.Event>of());
    for (TopicOperations.Event letter : found) {
      String text = letter.payload().toUtf8();
      if (letters.containsKey(letter.sequence())) {
        continue;
      }
      if (letters.containsValue(text)) {
        checker.duplicated(letter.sequence(), "the dead letters of " + this);
      }
      letters.put(letter.sequence(), text);
      acknowledged.add(checker.deadLettered(text, toString()));
    }
  }

  private long missing() {
    return since.isEmpty() ? 0 : checker.unseen(topic, since.getAsLong(), acknowledged);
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
