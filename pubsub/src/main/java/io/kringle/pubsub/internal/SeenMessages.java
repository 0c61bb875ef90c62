package io.kringle.pubsub.internal;

import io.kringle.pubsub.messages.MessageId;
import io.kringle.ring.BoundedMap;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Message ids met lately, each with what became of it, by which repetitions are recognised.
 *
 * <p>Bounded, but nothing goes before its time: when all that is remembered may still be repeated,
 * no more is taken in ({@link #hasCapacity}). So a caller that asks for room first, and turns a
 * message away when there is none, never takes a repetition for a new message.
 *
 * <p>No time is long enough for a node that was paused, with a copy in its socket. So after its
 * time an id stays without its value ({@link #isPast}), until as many others have followed it as
 * can be remembered.
 *
 * @param <V> what is remembered of a message
 */
public final class SeenMessages<V> {
  private final int capacity;
  private final Consumer<V> forgotten;
  private final Map<MessageId, Entry<V>> entries = new HashMap<>();

  /** The entries, the first to be forgotten first. */
  private final TreeSet<Entry<V>> byEnd = new TreeSet<>(Entry.ORDER);

  /** Ids whose time is over, the oldest first; {@code capacity} at the most. */
  private final Set<MessageId> past;

  private final long origin;
  private long serial;

  /**
   * Nothing remembered.
   *
   * @param now on the clock that all times are on
   * @param forgotten told of what goes
   */
  public SeenMessages(int capacity, long now, Consumer<V> forgotten) {
    this.capacity = capacity;
    this.past = BoundedMap.newSet(capacity);
    this.forgotten = forgotten;
    this.origin = now;
  }

  /** Whether one more can be remembered. */
  public boolean hasCapacity(long now) {
    forgetOld(now);
    return entries.size() < capacity;
  }

  /**
   * Remembers {@code id}, which is not remembered yet, for {@code keep}; there must be room for it.
   */
  public void add(MessageId id, V value, Duration keep, long now) {
    Entry<V> entry = new Entry<>(id, value, now - origin + keep.toNanos(), serial++);
    if (!hasCapacity(now) || entries.putIfAbsent(id, entry) != null) {
      throw new IllegalStateException("no room for " + id + ", or it is remembered already");
    }
    byEnd.add(entry);
  }

  /** What is remembered of {@code id}. */
  public Optional<V> find(MessageId id, long now) {
    forgetOld(now);
    return Optional.ofNullable(entries.get(id)).map(Entry::value);
  }

  /** Whether {@code id} was met, though what became of it is forgotten. */
  public boolean isPast(MessageId id, long now) {
    forgetOld(now);
    return past.contains(id);
  }

  private void forgetOld(long now) {
    while (!byEnd.isEmpty() && byEnd.first().end() < now - origin) {
      Entry<V> gone = byEnd.pollFirst();
      entries.remove(gone.id());
      past.add(gone.id());
      forgotten.accept(gone.value());
    }
  }

  public void checkInvariants() {
    if (entries.size() > capacity || byEnd.size() != entries.size()) {
      throw new IllegalStateException(
          entries.size() + " ids are remembered, " + byEnd.size() + " will be forgotten");
    }
  }

  private record Entry<V>(MessageId id, V value, long end, long serial) {
    private static final Comparator<Entry<?>> ORDER =
        Comparator.<Entry<?>>comparingLong(Entry::end).thenComparingLong(Entry::serial);
  }
}
