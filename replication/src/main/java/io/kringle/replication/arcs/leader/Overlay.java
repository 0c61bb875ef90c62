package io.kringle.replication.arcs.leader;

import io.kringle.common.Bytes;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.StorageReader;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.RowChange;
import io.kringle.replication.messages.stored.RowRead;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Id;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rows that a Raft leader has proposed in its term, until they are applied. Writes are
 * evaluated against them; reads see only the storage. The changes of one turn share a log entry,
 * the draft, as far as it holds them.
 *
 * <p>Invariant: the draft is appended before any other entry, so its index is known in advance.
 */
public final class Overlay {
  /** The size of the changes that share an entry. With its envelope, it fits a frame. */
  public static final int MAX_ENTRY_BYTES = ReplicationConfig.MAX_RECORD_BYTES;

  private final Replica replica;
  private final Runnable append = this::append;

  /** The last change of each storage key, and all changes in log order. */
  private final Map<String, Pending> latest = new HashMap<>();

  private final Deque<Pending> inOrder = new ArrayDeque<>();

  /** The index of the last change of each group of rows. */
  private final Map<Id, Long> groups = new HashMap<>();

  private ArcMarks marks;
  private long markedAt;
  private long lastIndex;
  private boolean hasEnded;

  private final List<Pending> draftRows = new ArrayList<>();
  private final List<Entry.RowGroup> draftGroups = new ArrayList<>();
  private long draftBytes;
  private boolean addsData;
  private boolean freesSpace;

  private static final class Pending {
    final Id id;
    final String key;
    final long index;
    @Nullable Stored value;
    int flags;

    /** The row's entries in secondary indexes before this entry of the log. */
    List<String> formerEntries = List.of();

    Pending(Id id, String key, long index) {
      this.id = id;
      this.key = key;
      this.index = index;
    }
  }

  Overlay(Replica replica) {
    this.replica = replica;
    this.marks = replica.marks();
  }

  /** Whether the next entry may change an id: the term lasts, and no pending split removes it. */
  public boolean covers(Id id) {
    return !hasEnded && replica.configuration().arc().contains(id);
  }

  public boolean isEmpty() {
    return lastIndex <= replica.applied();
  }

  /** Whether an unapplied entry changes a row. */
  public boolean contains(String key) {
    return latest.containsKey(key);
  }

  /** Whether an unapplied entry changes a group of rows. */
  public boolean changes(Id id) {
    return groups.containsKey(id);
  }

  /** Whether the unapplied entries change nothing but such groups. */
  public boolean changesOnly(Predicate<Id> isAllowed) {
    return latest.isEmpty()
        && markedAt <= replica.applied()
        && groups.keySet().stream().allMatch(isAllowed);
  }

  /** Reads a row as the next entry will find it. */
  public <T extends Stored> RowRead<T> read(
      StorageReader storage, Class<T> type, Id id, String key) {
    Pending pending = latest.get(key);
    return pending == null
        ? RowRead.of(replica.node.codec, type, storage.record(id, key))
        : new RowRead<>(Optional.ofNullable(type.cast(pending.value)), false);
  }

  /** Returns the marks as the next entry will find them. */
  public ArcMarks marks() {
    return markedAt > replica.applied() ? marks : replica.marks();
  }

  /** Returns the index of the entry with the latest change. */
  public long lastIndex() {
    return lastIndex;
  }

  /**
   * Makes room for a change of at most this size, which must follow within the call. Returns the
   * index of its entry.
   */
  public long reserve(long bytes) {
    if (!hasEnded && draftBytes + bytes > MAX_ENTRY_BYTES) {
      replica.appendDraft();
    }
    if (!hasEnded && lastIndex <= replica.log.last()) {
      lastIndex = replica.log.last() + 1;
      replica.draft(append);
    }
    return lastIndex;
  }

  /**
   * Counts the size of a change. Rows that it only refers to count too, so that one message holds
   * all that a reader of the entry gets.
   */
  public void count(long bytes) {
    draftBytes += bytes;
  }

  /** {@linkplain #reserve Reserves} and counts a change of a known size; returns the index. */
  public long take(long bytes) {
    long index = reserve(bytes);
    count(bytes);
    return index;
  }

  /** Changes a row; null removes it. {@code flags} are those of {@link RowChange}. */
  public void put(Id id, String key, @Nullable Stored value, int flags) {
    put(id, key, value, flags, List.of());
  }

  /** Changes a row that has these entries in secondary indexes so far. */
  public void put(Id id, String key, @Nullable Stored value, int flags, List<String> entries) {
    Pending pending = latest.get(key);
    if (pending == null || pending.index != lastIndex) {
      pending = new Pending(id, key, lastIndex);
      pending.formerEntries = entries;
      latest.put(key, pending);
      inOrder.add(pending);
      draftRows.add(pending);
    }
    pending.value = value;
    pending.flags = RowChange.combine(pending.flags, flags);
  }

  public void put(Entry.RowGroup group) {
    draftGroups.add(group);
    groups.put(group.id(), lastIndex);
    freesSpace |= !group.removed().isEmpty();
  }

  public void mark(ArcMarks next) {
    marks = next;
    markedAt = lastIndex;
  }

  /** Notes that the draft must wait at a member without space. */
  void addsData() {
    addsData = true;
  }

  /** Notes that the draft is worth bringing to a member without space. */
  public void freesSpace() {
    freesSpace = true;
  }

  private void append() {
    if (hasEnded) {
      return;
    }
    RowChange[] rows = new RowChange[draftRows.size()];
    for (int i = 0; i < rows.length; i++) {
      Pending row = draftRows.get(i);
      Bytes sealed =
          row.value == null ? Bytes.EMPTY : RecordChecksum.close(replica.node.codec, row.value);
      long until =
          row.value != null && (row.flags & RowChange.INDEXED) != 0 ? row.value.indexedUntil() : 0;
      List<String> lost = row.formerEntries;
      if (!lost.isEmpty() && row.value != null) {
        lost = new ArrayList<>(lost);
        lost.removeAll(row.value.indexEntries());
      }
      rows[i] = new RowChange(row.id, row.key, sealed, row.flags, until, lost);
    }
    replica.append(
        new Entry.Rows(
            replica.term(),
            replica.clock.now(),
            List.of(rows),
            draftGroups.isEmpty() ? List.of() : draftGroups,
            markedAt == lastIndex ? Optional.of(marks) : Optional.empty(),
            addsData,
            freesSpace));
    draftRows.clear();
    draftGroups.clear();
    draftBytes = 0;
    addsData = false;
    freesSpace = false;
  }

  /** Drops the changes that are applied, and returns the rows that they have put. */
  List<DecodedRow> takeApplied(Consumer<String> changedKeys) {
    long applied = replica.applied();
    List<DecodedRow> rows = new ArrayList<>();
    while (!inOrder.isEmpty() && inOrder.getFirst().index <= applied) {
      Pending row = inOrder.removeFirst();
      latest.remove(row.key, row);
      changedKeys.accept(row.key);
      if (row.value != null) {
        rows.add(new DecodedRow(row.id, row.key, row.value));
      }
    }
    if (!groups.isEmpty()) {
      groups.values().removeIf(index -> index <= applied);
    }
    return rows;
  }

  /** Abandons the draft, and all later changes. */
  void end() {
    hasEnded = true;
  }

  boolean hasEnded() {
    return hasEnded;
  }
}
