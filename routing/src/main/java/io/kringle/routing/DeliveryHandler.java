package io.kringle.routing;

import io.kringle.ring.Message;

/** Handles messages that have arrived at the owner of their key. */
@FunctionalInterface
public interface DeliveryHandler<M extends Message> {

  /**
   * Handles one message. The responder may be used in a later step, and does nothing for a one-way
   * message. An exception fails the request with {@code REFUSED}.
   */
  void deliver(Delivery delivery, M message, Responder responder);
}
