package io.kringle.pubsub.runtime;

import io.kringle.replication.LedgerEpochs;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Tracks which messages of a topic a subscriber has received and acknowledged. After a restart of
 * the node, the subscription resumes at the first unacknowledged message, and no message is
 * delivered twice. The subscriber's options bound the number of tracked messages.
 *
 * <p>Used in steps of the node only. Other threads complete the deliveries.
 */
final class DeliveryTracker {
  /**
   * The deliveries, from the first that was unacknowledged at the latest delivery. A node may have
   * many idle subscriptions, in which a hash map would retain its table, and any map its views.
   */
  private final NavigableMap<Long, CompletableFuture<?>> deliveries = new TreeMap<>();

  /** The number of the next message; 0 if it is not known yet. */
  private long next;

  /** The topic's epoch, to which the numbers refer; negative until it is known. */
  private int epoch = -1;

  /** Returns the epoch of {@link #settled}; empty if there is no position yet. */
  OptionalInt epoch() {
    return hasBegun() && epoch >= 0 ? OptionalInt.of(epoch) : OptionalInt.empty();
  }

  /** Forgets the messages whose numbers the topic has used again since. */
  void enter(LedgerEpochs epochs) {
    long kept = epochs.lastKeptOf(epoch < 0 ? epochs.current() : epoch);
    next = Math.min(next - 1, kept) + 1;
    while (!deliveries.isEmpty() && deliveries.lastKey() > kept) {
      deliveries.pollLastEntry();
    }
    epoch = epochs.current();
  }

  boolean hasBegun() {
    return next != 0;
  }

  /** Forgets the position and all deliveries. */
  void reset() {
    deliveries.clear();
    next = 0;
  }

  /** Returns the delivery of the oldest unacknowledged message. */
  Optional<CompletableFuture<?>> oldest() {
    dropAcknowledged();
    return Optional.ofNullable(deliveries.firstEntry()).map(Map.Entry::getValue);
  }

  /** Sets the number of the next message, unless a higher one is known. */
  void begin(long sequence) {
    next = Math.max(next, sequence);
  }

  /** Skips messages that will not arrive, and returns the first of them that was not delivered. */
  long skip(long from, long end) {
    long first = Math.max(from, next);
    begin(end);
    return first;
  }

  /** Returns whether a message was delivered or skipped before. */
  boolean isPast(long sequence) {
    return sequence < next;
  }

  /** Returns the highest number up to which all messages are acknowledged. */
  long settled() {
    dropAcknowledged();
    return (deliveries.isEmpty() ? next : deliveries.firstKey()) - 1;
  }

  private void dropAcknowledged() {
    while (!deliveries.isEmpty() && deliveries.firstEntry().getValue().isDone()) {
      deliveries.pollFirstEntry();
    }
  }

  /**
   * Delivers a message, unless it was delivered before.
   *
   * @param deliver starts the delivery; its stage completes when the subscriber has acknowledged
   *     the message
   * @param done runs once when the message is acknowledged, on any thread
   */
  void take(long sequence, Supplier<CompletionStage<?>> deliver, Runnable done) {
    dropAcknowledged();
    if (!isPast(sequence)) {
      next = sequence + 1;
      deliveries.put(sequence, deliver.get().toCompletableFuture());
    }
    CompletableFuture<?> delivery = deliveries.get(sequence);
    if (delivery == null) {
      done.run();
    } else {
      var _ = delivery.whenComplete((ok, bad) -> done.run());
    }
  }
}
