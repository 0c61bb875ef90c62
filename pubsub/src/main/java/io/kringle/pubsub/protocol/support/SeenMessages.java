package io.kringle.pubsub.protocol.support;

import io.kringle.common.BoundedMap;
import io.kringle.common.Invariant;
import io.kringle.pubsub.messages.MessageId;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Detects duplicates by remembering recent message ids, each with a value.
 *
 * <p>The table is bounded, but never evicts an entry before it expires. A caller that checks {@link
 * #hasCapacity} and otherwise rejects the message never mistakes a duplicate for a new one.
 *
 * <p>A paused node can deliver a copy arbitrarily late. An expired id therefore stays without its
 * value ({@link #isPast}) until {@code capacity} more ids have expired.
 *
 * @param <V> the value stored with each id
 */
public final class SeenMessages<V> {
  private final int capacity;
  private final Consumer<V> forgotten;
  private final Map<MessageId, Entry<V>> entries = new HashMap<>();
  private final TreeSet<Entry<V>> byEnd = new TreeSet<>(Entry.ORDER);

  /** Expired ids, oldest first; at most {@code capacity}. */
  private final Set<MessageId> past;

  private final long origin;
  private long serial;

  /** Creates an empty table that passes the value of each expired entry to {@code forgotten}. */
  public SeenMessages(int capacity, long now, Consumer<V> forgotten) {
    this.capacity = capacity;
    this.past = BoundedMap.newSet(capacity);
    this.forgotten = forgotten;
    this.origin = now;
  }

  public boolean hasCapacity(long now) {
    forgetOld(now);
    return entries.size() < capacity;
  }

  /** Adds a new id that expires after {@code keep}. There must be capacity for it. */
  public void add(MessageId id, V value, Duration keep, long now) {
    Entry<V> entry = new Entry<>(id, value, now - origin + keep.toNanos(), serial++);
    if (!hasCapacity(now) || entries.putIfAbsent(id, entry) != null) {
      throw new IllegalStateException(
          "cannot record the message id "
              + id
              + " for duplicate detection: only new ids may be added, and only while the table has"
              + " room");
    }
    byEnd.add(entry);
  }

  public Optional<V> find(MessageId id, long now) {
    forgetOld(now);
    return Optional.ofNullable(entries.get(id)).map(Entry::value);
  }

  /** Returns whether the id was seen, but its entry has expired. */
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
    Invariant.holds(entries.size() <= capacity, "too many message ids are stored", entries.size());
    Invariant.holds(byEnd.size() == entries.size(), "not each stored message id expires once");
  }

  private record Entry<V>(MessageId id, V value, long end, long serial) {
    private static final Comparator<Entry<?>> ORDER =
        Comparator.<Entry<?>>comparingLong(Entry::end).thenComparingLong(Entry::serial);
  }
}
