package io.kringle.pubsub.protocol.cursor;

import io.kringle.SubscribeOptions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one subscriber's unacknowledged messages in order. A message leaves the window when it and
 * all earlier messages are acknowledged. The common case of at most one message needs no queue.
 *
 * <p>Invariant: the window is within the bounds of {@link SubscribeOptions}, or holds one message.
 */
final class DeliveryWindow {
  private @Nullable PendingDelivery first;
  private @Nullable Deque<PendingDelivery> others;
  private int bytes;

  private int size() {
    return (first == null ? 0 : 1) + (others == null ? 0 : others.size());
  }

  boolean hasCapacity(SubscribeOptions options, int more) {
    return first == null
        || size() < options.bufferMessages() && (long) bytes + more <= options.bufferBytes();
  }

  void add(PendingDelivery delivery) {
    bytes += delivery.bytes();
    if (first == null) {
      first = delivery;
    } else {
      Deque<PendingDelivery> all = others == null ? new ArrayDeque<>(2) : others;
      all.add(delivery);
      others = all;
    }
  }

  void settle() {
    PendingDelivery oldest = first;
    while (oldest != null && oldest.isDone()) {
      bytes -= oldest.bytes();
      oldest = others == null ? null : others.poll();
    }
    first = oldest;
    others = others == null || others.isEmpty() ? null : others;
  }

  /** Returns the first unacknowledged sequence number, or {@code next} if there is none. */
  long first(long next) {
    return first == null ? next : first.sequence();
  }

  /** Forgets the messages after a sequence number. */
  void dropAfter(long sequence) {
    List<PendingDelivery> all = new ArrayList<>();
    if (first != null) {
      all.add(first);
    }
    if (others != null) {
      all.addAll(others);
    }
    clear();
    all.stream().filter(delivery -> delivery.sequence() <= sequence).forEach(this::add);
  }

  void clear() {
    first = null;
    others = null;
    bytes = 0;
  }

  void checkInvariants(SubscribeOptions options) {
    boolean isBeyond =
        size() > options.bufferMessages() || bytes > options.bufferBytes() && size() > 1;
    if (isBeyond || first == null && (bytes != 0 || others != null)) {
      throw new IllegalStateException(
          "the count of a subscriber's unacknowledged bytes is inconsistent: "
              + bytes
              + " bytes are recorded for "
              + size()
              + " messages");
    }
  }
}
