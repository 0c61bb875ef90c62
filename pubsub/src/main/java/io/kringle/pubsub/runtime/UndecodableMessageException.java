package io.kringle.pubsub.runtime;

import io.kringle.KringleException;
import io.kringle.node.spi.json.MalformedEntityException;
import io.kringle.pubsub.TopicOperations.Event;

/** Signals that a message does not match the type of its topic, and so has reached no handler. */
final class UndecodableMessageException extends KringleException {
  private static final long serialVersionUID = 1L;

  private final String topic;
  private final long sequence;

  UndecodableMessageException(String topic, long sequence, MalformedEntityException mismatch) {
    super(
        Kind.INVALID,
        "message %d of topic '%s' is invalid: %s".formatted(sequence, topic, mismatch.getMessage()),
        mismatch);
    this.topic = topic;
    this.sequence = sequence;
  }

  boolean isAbout(Event event) {
    return event.sequence() == sequence && event.topic().equals(topic);
  }
}
