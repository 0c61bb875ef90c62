package io.kringle.pubsub.http;

import io.kringle.common.BoundedMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The topic messages that an HTTP subscriber has not acknowledged yet, in the order of sending.
 * Thread-safe.
 */
final class UnacknowledgedMessages {

  /** Guarded by this. */
  private final BoundedMap<Long, CompletableFuture<Void>> waiting;

  /** Messages that were acknowledged after the caller had withdrawn them. Guarded by this. */
  private final Set<Long> late;

  private final AtomicLong acknowledgements = new AtomicLong();

  /**
   * Beyond {@code max}, the oldest message is dropped. The maximum must exceed the concurrency of
   * the stream, so that the group has long redelivered any dropped message.
   */
  UnacknowledgedMessages(int max) {
    waiting = new BoundedMap<>(max);
    late = BoundedMap.newSet(max);
  }

  /**
   * Adds a message before it is sent or resent.
   *
   * @return completes when the client acknowledges the message. The caller withdraws a message by
   *     failing this future. If the client acknowledged the message after that, the future is
   *     already complete and the message need not be sent.
   */
  synchronized CompletableFuture<Void> add(long sequence) {
    if (late.remove(sequence)) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> acknowledged = new CompletableFuture<>();
    waiting.putNewest(sequence, acknowledged);
    return acknowledged;
  }

  /** Lets no earlier acknowledgement cover a message that is added from now on. */
  synchronized void forgetLate() {
    late.clear();
  }

  /** Returns the future from {@link #add}, unless it has completed. */
  synchronized Optional<CompletableFuture<Void>> pending(long sequence) {
    return Optional.ofNullable(waiting.get(sequence)).filter(earlier -> !earlier.isDone());
  }

  /** Returns the future of the message that has waited longest. */
  synchronized Optional<CompletableFuture<Void>> oldest() {
    return waiting.values().stream().filter(each -> !each.isDone()).findFirst();
  }

  /** Returns the number of messages that the client has acknowledged or failed so far. */
  long acknowledgements() {
    return acknowledgements.get();
  }

  /** Acknowledges a message; returns 1, or 0 if it was not waiting. */
  int acknowledge(long sequence) {
    return complete(takeOne(sequence));
  }

  /** Fails a message, which shows that the client is alive; returns whether it was waiting. */
  boolean fail(long sequence, RuntimeException reason) {
    acknowledgements.incrementAndGet();
    return takeOne(sequence).values().stream().anyMatch(one -> one.completeExceptionally(reason));
  }

  /** Withdraws all messages. */
  void failAll(RuntimeException reason) {
    List<CompletableFuture<Void>> all;
    synchronized (this) {
      all = List.copyOf(waiting.values());
    }
    all.forEach(each -> each.completeExceptionally(reason));
  }

  /** Acknowledges a message and all that were sent before it; returns how many were waiting. */
  int acknowledgeUpTo(long sequence) {
    return complete(takeUpTo(sequence));
  }

  private synchronized Map<Long, CompletableFuture<Void>> takeOne(long sequence) {
    CompletableFuture<Void> taken = waiting.remove(sequence);
    return taken == null ? Map.of() : Map.of(sequence, taken);
  }

  private synchronized Map<Long, CompletableFuture<Void>> takeUpTo(long sequence) {
    Map<Long, CompletableFuture<Void>> taken = new LinkedHashMap<>();
    while (waiting.containsKey(sequence)) {
      taken.putAll(takeOne(waiting.keySet().iterator().next()));
    }
    return taken;
  }

  /** Runs without the lock, since completing a future runs foreign code. */
  private int complete(Map<Long, CompletableFuture<Void>> acknowledged) {
    acknowledged.forEach((sequence, one) -> {
      acknowledgements.incrementAndGet();
      if (!one.complete(null)) {
        addLate(sequence);
      }
    });
    return acknowledged.size();
  }

  private synchronized void addLate(long sequence) {
    late.add(sequence);
  }
}
