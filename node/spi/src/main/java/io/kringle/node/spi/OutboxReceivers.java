package io.kringle.node.spi;

import io.kringle.Headers;
import io.kringle.KringleFuture;
import io.kringle.replication.OutboxPosition;

/**
 * The APIs through which a member passes the outbox of a durable entity to other features. Each
 * takes a message exactly once, and fails as its public counterpart does. Thread-safe.
 */
public final class OutboxReceivers {
  private OutboxReceivers() {}

  /** Provided by topics. */
  public interface Topics {
    /** Publishes a message, unless the topic has taken it before. */
    KringleFuture<?> publish(
        String topic, OutboxPosition position, byte[] payload, Headers headers);
  }

  /** Provided by task queues. */
  public interface Queues {
    /** Enqueues a task, unless the queue has taken it before. */
    KringleFuture<?> enqueue(String queue, OutboxPosition position, byte[] task, Headers headers);
  }
}
