package io.kringle.pubsub;

import io.kringle.KringleTopics;
import io.kringle.Names;
import io.kringle.ring.Id;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/** Identifies a consumer group by its topic and its name. */
public record GroupName(String topic, String group) {
  public GroupName {
    Names.check(topic);
    Names.check(group);
  }

  /**
   * Returns the name of the dead-letter topic: {@code dead-letters/GROUP/TOPIC}, with percent signs
   * and slashes in the group escaped as {@code %25} and {@code %2F} to keep it unique. If that is
   * too long, the name is {@code dead-letters/} followed by the id of the group's ledger.
   */
  public String deadLetters() {
    String readable =
        KringleTopics.DEAD_LETTER_PREFIX
            + group.replace("%", "%25").replace("/", "%2F")
            + "/"
            + topic;
    return Names.isName(readable) ? readable : KringleTopics.DEAD_LETTER_PREFIX + ledger();
  }

  /**
   * Returns the id of the group's ledger. The byte 0xFF never occurs in UTF-8, so the id cannot
   * collide with that of a topic or of another group.
   */
  public Id ledger() {
    ByteArrayOutputStream name = new ByteArrayOutputStream();
    name.write(0xff);
    name.writeBytes(topic.getBytes(StandardCharsets.UTF_8));
    name.write(0xff);
    name.writeBytes(group.getBytes(StandardCharsets.UTF_8));
    return Id.hash(name.toByteArray());
  }
}
