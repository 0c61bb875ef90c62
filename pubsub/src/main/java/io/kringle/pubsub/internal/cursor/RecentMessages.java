package io.kringle.pubsub.internal.cursor;

import io.kringle.pubsub.messages.NumberedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of a topic's latest messages, from which nodes and subscribers catch up. It is
 * bounded by count and by bytes, but always keeps the latest message.
 *
 * <p>Invariant: it holds every message after {@link #base} that this node has accepted, without
 * gaps.
 */
public final class RecentMessages {
  private static final int INITIAL_CAPACITY = 4;

  /** The number of messages that are kept regardless of their age. */
  private static final int IDLE_SIZE = 256;

  private final int maxMessages;
  private final int maxBytes;

  private @Nullable Kept[] ring = new Kept[INITIAL_CAPACITY];

  private int first;
  private int size;

  /** The last sequence number at the latest call of {@link #age}, and at the call before. */
  private long recent;

  private long old;
  private long end;
  private long bytes;

  private long base;

  /** The number of invariant checks since the last full check. */
  private int checks;

  /** A message and the cumulative bytes up to and including it. */
  private record Kept(NumberedMessage message, long end) {
    private int size() {
      return message.payload().size();
    }
  }

  RecentMessages(int maxMessages, int maxBytes) {
    this.maxMessages = maxMessages;
    this.maxBytes = maxBytes;
  }

  /** Clears the buffer, which then continues after {@code sequence}. */
  void startAfter(long sequence) {
    ring = new Kept[INITIAL_CAPACITY];
    first = 0;
    size = 0;
    bytes = 0;
    base = sequence;
  }

  void add(NumberedMessage message) {
    if (message.sequence() != base + size + 1) {
      throw new IllegalArgumentException(message.sequence() + " comes after " + (base + size));
    }
    if (size == ring.length) {
      grow();
    }
    end += message.payload().size();
    bytes += message.payload().size();
    ring[index(size)] = new Kept(message, end);
    size++;
    while (size > maxMessages || bytes > maxBytes && size > 1) {
      dropOldest();
    }
  }

  private int index(int offset) {
    return (first + offset) % ring.length;
  }

  private void grow() {
    @Nullable Kept[] larger = new Kept[2 * size];
    for (int i = 0; i < size; i++) {
      larger[i] = ring[index(i)];
    }
    ring = larger;
    first = 0;
  }

  private void dropOldest() {
    Kept oldest = ring[first];
    bytes -= oldest == null ? 0 : oldest.size();
    ring[first] = null;
    first = index(1);
    size--;
    base++;
  }

  /**
   * Drops the messages that were present two calls ago, except for the last {@value #IDLE_SIZE}.
   * Idle topics thus use little memory, while busy ones can serve a subscriber that lags briefly.
   */
  public void age() {
    while (size > IDLE_SIZE && base < old) {
      dropOldest();
    }
    old = recent;
    recent = base + size;
  }

  /** Returns the sequence number after which no message is missing. */
  public long base() {
    return base;
  }

  private @Nullable Kept find(long sequence) {
    boolean isKept = sequence > base && sequence <= base + size;
    return isKept ? ring[index((int) (sequence - base - 1))] : null;
  }

  Optional<NumberedMessage> get(long sequence) {
    return Optional.ofNullable(find(sequence)).map(Kept::message);
  }

  long bytesFrom(long sequence) {
    Kept from = find(sequence);
    return from == null ? 0 : end - from.end() + from.size();
  }

  /** Returns the messages after {@code sequence}: up to {@code limit} bytes, but at least one. */
  public List<NumberedMessage> after(long sequence, int limit) {
    List<NumberedMessage> found = new ArrayList<>();
    long total = 0;
    Kept next = find(Math.max(sequence, base) + 1);
    while (next != null && (found.isEmpty() || total + next.size() <= limit)) {
      total += next.size();
      found.add(next.message());
      next = find(next.message().sequence() + 1);
    }
    return found;
  }

  void checkInvariants() {
    if (size > maxMessages || bytes > maxBytes && size > 1) {
      throw new IllegalStateException(
          "the buffer of a topic's recent messages exceeds its limit: it holds "
              + size
              + " messages and "
              + bytes
              + " bytes");
    }
    // Amortizes the full check to constant time.
    if (++checks > size) {
      checks = 0;
      count();
    }
  }

  private void count() {
    long sum = 0;
    for (long sequence = base + 1; sequence <= base + size; sequence++) {
      Kept kept = find(sequence);
      if (kept == null || kept.message().sequence() != sequence) {
        throw new IllegalStateException(
            "the buffer of a topic's recent messages has a gap: it lacks message number "
                + sequence);
      }
      sum += kept.size();
    }
    if (bytes != sum) {
      throw new IllegalStateException(
          "the buffer of a topic's recent messages has a byte count that differs from its contents:"
              + " "
              + bytes);
    }
  }
}
