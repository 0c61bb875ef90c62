package io.kringle.pubsub;

import io.kringle.KringleTopics;
import io.kringle.Names;
import io.kringle.replication.LedgerName;
import io.kringle.ring.Id;

/** Identifies a consumer group by its topic and its name. */
public record GroupName(String topic, String group) {
  public GroupName {
    Names.check(topic);
    Names.check(group);
  }

  /**
   * Returns the name of the dead-letter topic: {@code dead-letters/GROUP/TOPIC}, with percent signs
   * and slashes in the group escaped as {@code %25} and {@code %2F} to keep it unique. If that is
   * too long, the name is {@code dead-letters/} followed by the group's id.
   */
  public String deadLetters() {
    String readable =
        KringleTopics.DEAD_LETTER_PREFIX
            + group.replace("%", "%25").replace("/", "%2F")
            + "/"
            + topic;
    return Names.isName(readable) ? readable : KringleTopics.DEAD_LETTER_PREFIX + id();
  }

  @Override
  public String toString() {
    return "group '" + group + "' of topic '" + topic + "'";
  }

  /** Returns the position of the group's offset in the ring. */
  public Id id() {
    return LedgerName.of("", topic, group).id();
  }
}
