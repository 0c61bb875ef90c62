package io.kringle.pubsub;

import io.kringle.KringleTopics;
import io.kringle.Names;
import io.kringle.ring.Id;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Which group.
 *
 * @param topic the topic that it shares
 * @param group its name there
 */
public record GroupName(String topic, String group) {
  /** Checks both names. */
  public GroupName {
    Names.check(topic);
    Names.check(group);
  }

  /**
   * The topic of its dead letters: {@code dead-letters/GROUP/TOPIC}, where the group has {@code
   * %25} for a percent sign and {@code %2F} for a slash, so that no other group has the same; or,
   * if that is too long for a name, {@code dead-letters/} and the 40 hexadecimal digits of its
   * ledger's id.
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
   * Where the group's ledger is: a hash of what is no name of a topic, since no UTF-8 has the byte
   * 0xFF; nor of another group, for the same reason.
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
