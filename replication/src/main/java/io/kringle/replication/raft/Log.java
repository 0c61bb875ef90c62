package io.kringle.replication.raft;

import static java.util.Objects.requireNonNull;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Reads;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.TermStart;
import io.kringle.ring.Codec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The Raft log of one key range, kept in storage, with its tail cached in memory.
 *
 * <p>Invariants: base ≤ durable ≤ stored ≤ last; every entry that is not durable is in memory;
 * memory holds the entries {@code cachedFrom} to {@code last} without a gap.
 */
public final class Log {
  /** The target size of the cache, which shrinks when it reaches twice this size. */
  private static final int CACHE_BYTES = 256 * 1024;

  /** Beyond this size, unapplied entries leave the cache too, and applying them may block. */
  private static final int MAX_UNAPPLIED_BYTES = 32 << 20;

  private final long arc;
  private final ArcStorage storage;
  private final Codec codec;
  private final List<Slot> slots = new ArrayList<>();

  /** The term from each index on, so that no lookup reads from storage. It begins before base. */
  private final NavigableMap<Long, Long> terms = new TreeMap<>();

  private long cachedFrom;
  private long cachedBytes;
  private long base;
  private long baseTerm;

  /** The lowest and highest index that storage may hold, including committed batches. */
  private long storedFirst;

  private long storedLast;

  /** Storage matches memory up to this index. */
  private long saved;

  private long durable;
  private long applied;
  private long truncations;
  private long written;

  private static final class Slot {
    private final long term;
    private final Bytes bytes;
    private final boolean requiresSync;

    /** Null once applied: it is rarely needed then, and would survive young collections. */
    private @Nullable Entry entry;

    Slot(Entry entry, Bytes bytes) {
      this.term = entry.term();
      this.bytes = bytes;
      this.requiresSync = entry.requiresSync();
      this.entry = entry;
    }
  }

  /** Identifies the entries that a batch wrote, until the batch is durable. */
  record SavePoint(long last, long truncations) {}

  public Log(long arc, ArcStorage storage, Codec codec, long base, long baseTerm) {
    this.arc = arc;
    this.storage = storage;
    this.codec = codec;
    reset(base, baseTerm);
    storedFirst = base + 1;
    storedLast = base;
  }

  /** Reloads the log from storage, where everything is durable. */
  public void recover(long appliedIndex) {
    applied = appliedIndex;
    while (true) {
      List<ArcStorage.LogEntry> read = storage.log(arc, last() + 1, Long.MAX_VALUE, CACHE_BYTES);
      for (ArcStorage.LogEntry each : read) {
        if (each.index() != last() + 1) {
          throw new IllegalStateException(
              "the Raft log of arc "
                  + arc
                  + " would have a gap: entries are missing before index "
                  + each.index());
        }
        add(decode(each.entry()), each.entry());
        slot(last()).entry = null;
      }
      if (read.isEmpty()) {
        return;
      }
      saved = last();
      storedLast = last();
      durable = last();
    }
  }

  public long base() {
    return base;
  }

  public long baseTerm() {
    return baseTerm;
  }

  public long last() {
    return cachedFrom + slots.size() - 1;
  }

  public long lastTerm() {
    return termAt(last());
  }

  long saved() {
    return saved;
  }

  long durable() {
    return durable;
  }

  /** Returns the term of an entry between {@code base} and {@code last}. */
  public long termAt(long index) {
    if (index == base) {
      return baseTerm;
    }
    if (index < base) {
      throw missing(index);
    }
    return index >= cachedFrom
        ? slot(index).term
        : requireNonNull(terms.floorEntry(index)).getValue();
  }

  /** Whether the log has, or is based on, the entry of this index and term. */
  public boolean matches(long index, long term) {
    return index >= base && index <= last() && termAt(index) == term;
  }

  public Entry entry(long index) {
    if (index < cachedFrom) {
      return decode(stored(index));
    }
    Slot slot = slot(index);
    return slot.entry == null ? decode(slot.bytes) : slot.entry;
  }

  private Slot slot(long index) {
    return slots.get((int) (index - cachedFrom));
  }

  private Entry decode(Bytes bytes) {
    return (Entry) codec.decode(bytes.array());
  }

  /** Releases the decoded form of an applied entry. */
  void applied(long index) {
    applied = index;
    if (index >= cachedFrom) {
      slot(index).entry = null;
    }
  }

  private Bytes stored(long index) {
    List<ArcStorage.LogEntry> read = storage.log(arc, index, index, 1);
    if (index <= base || read.isEmpty()) {
      throw missing(index);
    }
    return read.get(0).entry();
  }

  private IllegalStateException missing(long index) {
    return new IllegalStateException(
        "the Raft log of arc " + arc + " has no entry at index " + index);
  }

  /** Whether the entries from {@code index} on can be read without the storage. */
  boolean isCached(long index) {
    return index >= cachedFrom;
  }

  /** Returns the reads of a {@link #slice}. */
  Reads reads(long first, int maxBytes) {
    return reader -> reader.log(arc, first, cachedFrom - 1, maxBytes);
  }

  void add(Entry entry, Bytes bytes) {
    if (entry.term() != lastTerm()) {
      terms.put(last() + 1, entry.term());
    }
    slots.add(new Slot(entry, bytes));
    written += bytes.size();
    cachedBytes += bytes.size();
    shrink();
  }

  long written() {
    return written;
  }

  /** Drops the oldest durable entries from a cache that has grown too large. */
  void shrink() {
    if (cachedBytes <= 2 * CACHE_BYTES) {
      return;
    }
    int drop = 0;
    while (cachedFrom + drop <= durable
        && cachedBytes > (cachedFrom + drop <= applied ? CACHE_BYTES : MAX_UNAPPLIED_BYTES)) {
      cachedBytes -= slots.get(drop++).bytes.size();
    }
    slots.subList(0, drop).clear();
    cachedFrom += drop;
  }

  /** Removes the entries from {@code index} on, which a newer leader lacks (Raft, section 5.3). */
  public void truncateFrom(long index) {
    if (index < cachedFrom) {
      slots.clear();
      cachedFrom = index;
      cachedBytes = 0;
    } else {
      List<Slot> dropped = slots.subList((int) (index - cachedFrom), slots.size());
      dropped.forEach(slot -> cachedBytes -= slot.bytes.size());
      dropped.clear();
    }
    terms.tailMap(index, true).clear();
    saved = Math.min(saved, index - 1);
    durable = Math.min(durable, index - 1);
    truncations++;
  }

  /** Discards the entries up to {@code index}, which must be applied. */
  public void compactTo(long index) {
    baseTerm = termAt(index);
    base = index;
    for (int kept = terms.headMap(index, true).size(); kept > TermStart.MAX_KEPT; kept--) {
      terms.pollFirstEntry();
    }
    if (cachedFrom <= index) {
      List<Slot> dropped = slots.subList(0, (int) (index + 1 - cachedFrom));
      dropped.forEach(slot -> cachedBytes -= slot.bytes.size());
      dropped.clear();
      cachedFrom = index + 1;
    }
  }

  /** Restarts the log after {@code index}, for a snapshot. */
  public void reset(long index, long term) {
    slots.clear();
    cachedBytes = 0;
    cachedFrom = index + 1;
    base = index;
    baseTerm = term;
    terms.clear();
    terms.put(index, term);
    saved = index;
    durable = index;
    truncations++;
  }

  /** Returns the latest starts of terms up to an index, oldest first. */
  public List<TermStart> termsUpTo(long index) {
    NavigableMap<Long, Long> starts = terms.headMap(index, true);
    return starts.entrySet().stream()
        .skip(Math.max(0, starts.size() - TermStart.MAX_KEPT))
        .map(start -> new TermStart(start.getKey(), start.getValue()))
        .toList();
  }

  /** Adds the terms of the entries before a log that was just created or reset. */
  void restoreTerms(List<TermStart> past) {
    past.forEach(start -> terms.putIfAbsent(start.index(), start.term()));
    Map.Entry<Long, Long> before = terms.lowerEntry(base);
    if (before != null && before.getValue() == baseTerm) {
      terms.remove(base);
    }
  }

  /** Returns encoded entries from {@code first} on, up to {@code maxBytes} but at least one. */
  public List<Bytes> slice(long first, int maxBytes) {
    if (first < cachedFrom) {
      return storage.log(arc, first, cachedFrom - 1, maxBytes).stream()
          .map(ArcStorage.LogEntry::entry)
          .toList();
    }
    int count = 0;
    for (long bytes = 0; first + count <= last(); count++) {
      bytes += slot(first + count).bytes.size();
      if (count > 0 && bytes > maxBytes) {
        break;
      }
    }
    Bytes[] slice = new Bytes[count];
    for (int i = 0; i < count; i++) {
      slice[i] = slot(first + i).bytes;
    }
    return List.of(slice);
  }

  boolean isSaved() {
    return saved == last() && storedLast == last() && storedFirst > base;
  }

  /** Adds the new entries and the removals to a batch. */
  public void save(ArcStorage.Batch batch) {
    remove(batch, storedFirst, Math.min(base, storedLast));
    storedFirst = base + 1;
    remove(batch, Math.max(saved + 1, storedFirst), storedLast);
    for (long index = saved + 1; index <= last(); index++) {
      Slot slot = slot(index);
      batch.putLog(arc, index, slot.bytes);
      if (slot.requiresSync) {
        batch.requireSync();
      }
    }
    saved = last();
    storedLast = last();
  }

  public void erase(ArcStorage.Batch batch) {
    remove(batch, storedFirst, storedLast);
  }

  private void remove(ArcStorage.Batch batch, long first, long last) {
    if (first <= last) {
      batch.removeLog(arc, first, last);
    }
  }

  public SavePoint savePoint() {
    return new SavePoint(saved, truncations);
  }

  /** Marks a save point as durable; batches become durable in order. */
  void durable(SavePoint mark) {
    if (mark.truncations() == truncations) {
      durable = Math.max(durable, mark.last());
    }
  }

  public void checkInvariants(long applied, long commit) {
    boolean ordered =
        base <= applied
            && applied <= commit
            && commit <= last()
            && base <= durable
            && durable <= saved
            && saved <= last()
            && cachedFrom > base
            && cachedFrom <= durable + 1;
    if (!ordered) {
      throw new IllegalStateException(
          String.format(
              "inconsistent Raft log indexes in arc %x: base %d, cached from %d, durable %d, saved"
                  + " %d, last %d, applied %d, commit %d",
              arc, base, cachedFrom, durable, saved, last(), applied, commit));
    }
  }
}
