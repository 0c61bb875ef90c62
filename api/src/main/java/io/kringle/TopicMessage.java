package io.kringle;

import java.nio.charset.StandardCharsets;

/**
 * A published message, in the form in which a subscriber receives it.
 *
 * @param topic the name of the topic
 * @param sequence the sequence number of the message in the topic; 0 for an anycast
 * @param payload the content; the array must not be modified
 * @param delivery for a group member, 1 on the first delivery and incremented after each recorded
 *     failure; otherwise always 1
 */
// Justification: the array is passed on once, and these records are never compared.
@SuppressWarnings("ArrayRecordComponent")
public record TopicMessage(String topic, long sequence, byte[] payload, int delivery)
    implements TopicEvent {
  /** Creates a message for its first delivery. */
  public TopicMessage(String topic, long sequence, byte[] payload) {
    this(topic, sequence, payload, 1);
  }

  /** Returns the payload decoded as UTF-8. Malformed input is replaced with U+FFFD. */
  public String text() {
    return new String(payload, StandardCharsets.UTF_8);
  }
}
