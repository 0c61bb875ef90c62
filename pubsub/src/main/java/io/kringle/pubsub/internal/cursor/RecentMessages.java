package io.kringle.pubsub.internal.cursor;

import io.kringle.pubsub.messages.NumberedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The latest messages of a topic, kept for nodes and subscribers that missed them. Bounded by
 * number and by bytes, except that the latest one is always kept; the oldest go first.
 *
 * <p>Invariant: every message after {@link #base} that this node took is in it, and their numbers
 * follow each other.
 */
public final class RecentMessages {
  private static final int INITIAL_CAPACITY = 4;

  /** So many messages stay although they are old. */
  private static final int IDLE_SIZE = 256;

  private final int maxMessages;
  private final int maxBytes;

  /** A circle, of which {@code size} places from {@code first} on are in use. */
  private @Nullable Kept[] ring = new Kept[INITIAL_CAPACITY];

  private int first;
  private int size;

  /** The last message at the last call of {@link #age}, and at the one before. */
  private long recent;

  private long old;

  /** Bytes of all that was ever added. */
  private long end;

  /** Bytes of what is kept. */
  private long bytes;

  private long base;

  /** Since all messages were looked at. */
  private int checks;

  /** A message, and the bytes of all up to it. */
  private record Kept(NumberedMessage message, long end) {
    private int size() {
      return message.payload().size();
    }
  }

  RecentMessages(int maxMessages, int maxBytes) {
    this.maxMessages = maxMessages;
    this.maxBytes = maxBytes;
  }

  /** Forgets everything, and knows only what comes after {@code sequence}. */
  void startAfter(long sequence) {
    ring = new Kept[INITIAL_CAPACITY];
    first = 0;
    size = 0;
    bytes = 0;
    base = sequence;
  }

  /** Adds the message that comes next. */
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
   * Called regularly: forgets what was here two calls ago already, but for the last {@value
   * #IDLE_SIZE} messages. So the many topics that are quiet take little memory, and a busy one has
   * what a subscriber needs that is some moments behind.
   */
  public void age() {
    while (size > IDLE_SIZE && base < old) {
      dropOldest();
    }
    old = recent;
    recent = base + size;
  }

  /** The number after which nothing is missing. */
  public long base() {
    return base;
  }

  private @Nullable Kept find(long sequence) {
    boolean isKept = sequence > base && sequence <= base + size;
    return isKept ? ring[index((int) (sequence - base - 1))] : null;
  }

  /** A message, if it is kept. */
  Optional<NumberedMessage> get(long sequence) {
    return Optional.ofNullable(find(sequence)).map(Kept::message);
  }

  /** Bytes of a message that is kept, and of all after it. */
  long bytesFrom(long sequence) {
    Kept from = find(sequence);
    return from == null ? 0 : end - from.end() + from.size();
  }

  /**
   * The messages after {@code sequence}, oldest first; at least one if there is any, and no more
   * than {@code limit} bytes beyond it.
   */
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
          size + " messages of " + bytes + " bytes are above the bound");
    }
    // Each message is looked at once while as many checks are made as there are messages.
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
        throw new IllegalStateException("the history does not have " + sequence);
      }
      sum += kept.size();
    }
    if (bytes != sum) {
      throw new IllegalStateException("the bytes of the history are miscounted: " + bytes);
    }
  }
}
