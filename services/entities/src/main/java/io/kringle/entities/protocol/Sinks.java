package io.kringle.entities.protocol;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.entities.messages.Receiver;
import io.kringle.replication.OutboxPosition;
import java.util.Optional;
import java.util.function.Consumer;

/** Takes the messages of durable entities to task queues and topics. */
@FunctionalInterface
public interface Sinks {
  /**
   * Enqueues a task or publishes a message, unless its receiver has taken it before.
   *
   * @param done runs at most once, in a later step; it gets the failure, if any, which is {@code
   *     UNAVAILABLE} if it may pass by itself
   */
  void send(
      Receiver to,
      OutboxPosition position,
      Bytes payload,
      String payer,
      Consumer<Optional<Failure>> done);
}
