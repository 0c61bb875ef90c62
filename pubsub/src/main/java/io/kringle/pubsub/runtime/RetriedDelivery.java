package io.kringle.pubsub.runtime;

import io.kringle.node.spi.Envelope;
import io.kringle.pubsub.Attempts;
import io.kringle.pubsub.Rejection;
import io.kringle.pubsub.TopicOperations.Event;
import java.util.concurrent.CompletableFuture;

/**
 * Counts the attempts at one message of a durable subscription, and completes when one has
 * succeeded. Thread-safe.
 */
final class RetriedDelivery extends CompletableFuture<Void> {
  private final Event event;
  private int failures;
  private String error = "";

  RetriedDelivery(Event event) {
    this.event = event;
  }

  /** Returns the message with the number of the next attempt. */
  synchronized Event next() {
    return new Event(event.topic(), event.sequence(), event.payload(), event.time(), failures + 1);
  }

  synchronized void failed(Rejection rejection) {
    failures = Math.min(failures + 1, Integer.MAX_VALUE - 1);
    error = rejection.reason();
  }

  synchronized Attempts attempts() {
    return new Attempts(event.sequence(), Envelope.orderingKey(event.payload()), failures, error);
  }
}
