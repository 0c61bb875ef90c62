package io.kringle.pubsub.protocol.cursor;

import io.kringle.common.Bytes;
import io.kringle.common.Invariant;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.pubsub.protocol.support.CachedPayloads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/**
 * A ring buffer of a topic's latest messages, from which nodes and subscribers catch up. It is
 * bounded by count and by bytes, but keeps the latest message unless memory is short.
 *
 * <p>Invariant: it holds every message after {@link #base} that this node has accepted, without
 * gaps.
 */
public final class RecentMessages {
  private static final byte[][] NO_PAYLOADS = {};
  private static final long[] NO_NUMBERS = {};

  private static final byte[] DROPPED = {};

  /** The number of messages that are kept regardless of their age. */
  private static final int IDLE_SIZE = 256;

  private final int maxMessages;
  private final int maxBytes;
  private final LongConsumer resized;

  /** Bare arrays, since the garbage collector copies each kept object of each topic. */
  private byte[][] payloads = NO_PAYLOADS;

  /** The cumulative bytes before each message. */
  private long[] begins = NO_NUMBERS;

  private long[] times = NO_NUMBERS;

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

  /** Creates an empty buffer; {@code resized} receives each change of its heap, in bytes. */
  RecentMessages(int maxMessages, int maxBytes, LongConsumer resized) {
    this.resized = resized;
    this.maxMessages = maxMessages;
    this.maxBytes = maxBytes;
  }

  /** Clears the buffer, which then continues after {@code sequence}. */
  void startAfter(long sequence) {
    resized.accept(-bytes - (long) CachedPayloads.OVERHEAD_BYTES * size);
    payloads = NO_PAYLOADS;
    begins = NO_NUMBERS;
    times = NO_NUMBERS;
    first = 0;
    size = 0;
    bytes = 0;
    base = sequence;
  }

  void add(NumberedMessage message) {
    if (message.sequence() != base + size + 1) {
      throw new IllegalArgumentException(message.sequence() + " comes after " + (base + size));
    }

    if (size == payloads.length) {
      grow();
    }
    payloads[index(size)] = message.payload().array();
    begins[index(size)] = end;
    times[index(size)] = message.time();
    end += message.payload().size();
    bytes += message.payload().size();
    size++;
    resized.accept(message.payload().size() + CachedPayloads.OVERHEAD_BYTES);
    while (size > maxMessages || bytes > maxBytes && size > 1) {
      dropOldest();
    }
  }

  private int index(int offset) {
    return (first + offset) % payloads.length;
  }

  private void grow() {
    int capacity = Math.max(1, 2 * size);
    byte[][] larger = new byte[capacity][];
    long[] largerBegins = new long[capacity];
    long[] largerTimes = new long[capacity];
    for (int i = 0; i < size; i++) {
      larger[i] = payloads[index(i)];
      largerBegins[i] = begins[index(i)];
      largerTimes[i] = times[index(i)];
    }
    payloads = larger;
    begins = largerBegins;
    times = largerTimes;
    first = 0;
  }

  /** Drops the older half of the messages, or the only one. */
  public void shrink() {
    for (int dropped = (size + 1) / 2; dropped > 0; dropped--) {
      dropOldest();
    }
    if (size == 0) {
      clear();
    }
  }

  /** Drops all messages. */
  public void clear() {
    startAfter(base + size);
  }

  private void dropOldest() {
    resized.accept(-payloads[first].length - CachedPayloads.OVERHEAD_BYTES);
    bytes = size == 1 ? 0 : end - begins[index(1)];
    payloads[first] = DROPPED;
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

  private boolean has(long sequence) {
    return sequence > base && sequence <= base + size;
  }

  private int indexOf(long sequence) {
    return index((int) (sequence - base - 1));
  }

  private NumberedMessage message(long sequence) {
    return new NumberedMessage(
        sequence, Bytes.of(payloads[indexOf(sequence)]), times[indexOf(sequence)]);
  }

  Optional<NumberedMessage> get(long sequence) {
    return has(sequence) ? Optional.of(message(sequence)) : Optional.empty();
  }

  long bytesFrom(long sequence) {
    return has(sequence) ? end - begins[indexOf(sequence)] : 0;
  }

  /** Returns the messages after {@code sequence}: up to {@code limit} bytes, but at least one. */
  public List<NumberedMessage> after(long sequence, int limit) {
    List<NumberedMessage> found = new ArrayList<>();
    long total = 0;
    for (long next = Math.max(sequence, base) + 1; has(next); next++) {
      total += payloads[indexOf(next)].length;
      if (!found.isEmpty() && total > limit) {
        break;
      }
      found.add(message(next));
    }
    return found;
  }

  void checkInvariants() {
    boolean fits = size <= maxMessages && (bytes <= maxBytes || size <= 1);
    Invariant.holds(fits, "a topic keeps too many recent messages", size, bytes);
    // Amortizes the full check to constant time.
    if (++checks > size) {
      checks = 0;
      long sum =
          LongStream.rangeClosed(base + 1, base + size)
              .map(each -> payloads[indexOf(each)].length)
              .sum();
      Invariant.holds(
          bytes == sum, "the bytes of a topic's recent messages are miscounted", bytes, sum);
    }
  }
}
