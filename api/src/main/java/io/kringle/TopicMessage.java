package io.kringle;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;

/**
 * A published message, in the form in which a subscriber receives it.
 *
 * @param topic the name of the topic
 * @param sequence the sequence number of the message in the topic; 0 for an anycast
 * @param payload the content; the array must not be modified
 * @param delivery for a group member or a durable subscriber, 1 on the first delivery and
 *     incremented after each recorded failure; otherwise always 1
 * @param time when the topic's leader received the message, to the millisecond; for an anycast,
 *     when this node did. Times need not rise with the sequence numbers
 * @param headers the headers with which it was published
 * @param deadLetter present if a consumer group has given the message up, and moved it to this
 *     topic
 */
// Justification: the array is passed on once, and these records are never compared.
@SuppressWarnings("ArrayRecordComponent")
public record TopicMessage(
    String topic,
    long sequence,
    byte[] payload,
    int delivery,
    Instant time,
    Headers headers,
    Optional<DeadLetter> deadLetter)
    implements TopicEvent {
  /** Creates a first delivery without headers and with the time 0, for the test of a handler. */
  public TopicMessage(String topic, long sequence, byte[] payload) {
    this(topic, sequence, payload, 1, Instant.EPOCH, Headers.NONE, Optional.empty());
  }

  /**
   * Why a consumer group has given up a message.
   *
   * @param sequence the number of the message in its original topic
   * @param published its time in the original topic
   * @param attempts the number of failed deliveries
   * @param failed when the last of them failed
   * @param worker the node of the member that had the last delivery; empty if that is unknown
   * @param reason the class and message of the exception and of its root cause, in at most 500
   *     characters; or that the member was lost or has timed out
   */
  public record DeadLetter(
      long sequence,
      Instant published,
      int attempts,
      Instant failed,
      String worker,
      String reason) {}

  /** Returns the {@linkplain Headers#orderingKey key} with which it was published. */
  public Optional<String> orderingKey() {
    return headers.get(Headers.ORDERING_KEY);
  }

  /** Returns the payload decoded as UTF-8. Malformed input is replaced with U+FFFD. */
  public String text() {
    return new String(payload, StandardCharsets.UTF_8);
  }
}
