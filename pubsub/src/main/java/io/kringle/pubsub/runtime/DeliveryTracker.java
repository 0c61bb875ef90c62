package io.kringle.pubsub.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/**
 * Tracks which messages of a topic a subscriber has received and acknowledged. After a restart of
 * the node, the subscription resumes at the first unacknowledged message, and no message is
 * delivered twice. The subscriber's options bound the number of tracked messages.
 */
final class DeliveryTracker {
  private final ConcurrentNavigableMap<Long, CompletableFuture<Void>> unfinished =
      new ConcurrentSkipListMap<>();

  /**
   * The number of the next message; 0 if it is not known yet. Written in steps of the node only.
   */
  private volatile long next;

  boolean hasBegun() {
    return next != 0;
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
    // Read first: a message that is acknowledged in between has a lower number.
    long upcoming = next;
    var lowest = unfinished.firstEntry();
    return (lowest == null ? upcoming : Math.min(upcoming, lowest.getKey())) - 1;
  }

  /**
   * Delivers a message, unless it was delivered before.
   *
   * @param deliver starts the delivery; its stage completes when the subscriber has acknowledged
   *     the message
   * @param done runs once when the message is acknowledged, on any thread
   */
  void take(long sequence, Supplier<CompletionStage<?>> deliver, Runnable done) {
    if (isPast(sequence)) {
      CompletableFuture<Void> under = unfinished.get(sequence);
      if (under == null) {
        done.run();
      } else {
        var unused = under.thenRun(done);
      }
      return;
    }
    CompletableFuture<Void> taken = new CompletableFuture<>();
    unfinished.put(sequence, taken);
    next = sequence + 1;
    deliver
        .get()
        .whenComplete(
            (ok, bad) -> {
              unfinished.remove(sequence);
              taken.complete(null);
              done.run();
            });
  }
}
