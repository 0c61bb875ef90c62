package io.kringle.node.spi;

import io.kringle.Headers;
import io.kringle.KringleFuture;
import io.kringle.TaskOptions;
import io.kringle.replication.Effect;
import io.kringle.replication.OutboxPosition;

/**
 * The APIs through which a member passes the outboxes of entities and transactions to other
 * features. Each takes a message exactly once, and fails as its public counterpart does.
 * Thread-safe.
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
    KringleFuture<?> enqueue(
        String queue, OutboxPosition position, byte[] task, TaskOptions options);
  }

  /** Implemented by the handles of topics and queues, so that a transaction can send to them. */
  public interface Handle<T> {
    /**
     * Returns a message or task for an outbox, without id and payer. Only its headers count for a
     * topic.
     *
     * @throws IllegalArgumentException if the destination would never take it
     */
    Effect effect(T value, TaskOptions options);
  }
}
