package io.kringle.pubsub.protocol.cursor;

import io.kringle.SubscribeOptions;
import io.kringle.common.Invariant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one subscriber's unacknowledged messages in order. A message leaves the window when it and
 * all earlier messages are acknowledged. The messages form a linked list, so an idle subscriber
 * holds no queue.
 *
 * <p>Invariant: the window is within the bounds of {@link SubscribeOptions}, or holds one message.
 */
final class DeliveryWindow {
  private @Nullable Delivery first;
  private @Nullable Delivery last;
  private int size;
  private int bytes;

  /** A delivered message that awaits its acknowledgement. */
  static final class Delivery {
    /** The number of the message, or the start of the gap before it. */
    private final long sequence;

    private final int bytes;
    private boolean isDone;
    private @Nullable Delivery next;

    Delivery(long sequence, int bytes) {
      this.sequence = sequence;
      this.bytes = bytes;
    }
  }

  boolean isEmpty() {
    return first == null;
  }

  boolean hasCapacity(SubscribeOptions options, int more) {
    return first == null
        || size < options.bufferMessages() && (long) bytes + more <= options.bufferBytes();
  }

  void add(Delivery delivery) {
    if (last == null) {
      first = delivery;
    } else {
      last.next = delivery;
    }
    last = delivery;
    size++;
    bytes += delivery.bytes;
  }

  /** Acknowledges a message. Returns false if it was acknowledged before. */
  boolean acknowledge(Delivery delivery) {
    boolean isNew = !delivery.isDone;
    delivery.isDone = true;
    while (first != null && first.isDone) {
      removeFirst(first);
    }
    return isNew;
  }

  private void removeFirst(Delivery oldest) {
    first = oldest.next;
    last = first == null ? null : last;
    // The subscriber may keep its callback, which must not retain the later messages.
    oldest.next = null;
    size--;
    bytes -= oldest.bytes;
  }

  /** Returns the first unacknowledged sequence number, or {@code next} if there is none. */
  long first(long next) {
    return first == null ? next : first.sequence;
  }

  /** Forgets the messages after a sequence number. */
  void dropAfter(long sequence) {
    List<Delivery> all = new ArrayList<>();
    while (first != null) {
      all.add(first);
      removeFirst(first);
    }
    all.stream().filter(delivery -> delivery.sequence <= sequence).forEach(this::add);
  }

  void checkInvariants(SubscribeOptions options) {
    boolean fits = size <= options.bufferMessages() && bytes <= options.bufferBytes();
    Invariant.holds(fits || size == 1, "a subscriber's window is too large", size, bytes);
    Invariant.holds(first != null || size == 0 && bytes == 0, "a window is miscounted", bytes);
  }
}
