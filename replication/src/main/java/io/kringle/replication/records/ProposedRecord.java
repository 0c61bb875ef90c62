package io.kringle.replication.records;

import io.kringle.common.Bytes;
import io.kringle.common.FairShare;
import io.kringle.replication.StorageReader;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.Overlay;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.Dropped;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.stored.ArcIndex;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.IndexEntries;
import io.kringle.replication.messages.stored.Intent;
import io.kringle.replication.messages.stored.LargeRecord;
import io.kringle.replication.messages.stored.RowChange;
import io.kringle.replication.messages.stored.RowRead;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;

/**
 * One key-value record as the leader's next log entry will find it, for one change within the
 * current call. It turns the new state into rows.
 *
 * @param applied the state without the pending changes. Large values may be left out
 */
public record ProposedRecord(
    ArcLeader leader, Id id, String key, Stored row, StoredState state, StoredState applied) {
  /** A value above this size gets a row of its own. */
  static final int MAX_INLINE_BYTES = 4 * 1024;

  /** Upper bounds of a row without its texts and values, and of one remembered operation. */
  private static final int ROW_BYTES = 160;

  private static final int OPERATION_BYTES = 64;

  /** Reads a record. If it is corrupt, returns empty, and this node steps down. */
  public static Optional<ProposedRecord> read(ArcLeader leader, Id id, String key) {
    Overlay overlay = leader.overlay;
    Replica replica = leader.replica;
    StorageReader storage = replica.node.storage;
    RowRead<Stored> found = overlay.read(storage, Stored.class, id, key);
    Stored row =
        found.value().isPresent() ? found.value().get() : StoredState.absent(overlay.marks());
    Optional<StoredState> state =
        row instanceof LargeRecord large
            ? RecordRows.join(
                large,
                number ->
                    overlay.read(storage, Stored.Value.class, id, StorageKeys.ofValue(id, number)))
            : LargeRecord.stateOf(row);
    Optional<StoredState> applied =
        overlay.contains(key)
            ? RowRead.of(replica.node.codec, Stored.class, storage.record(id, key))
                .or(StoredState.absent(replica.marks()))
                .flatMap(LargeRecord::stateOf)
            : state;
    if (found.isDamaged() || state.isEmpty() || applied.isEmpty()) {
      replica.damaged(id);
      return Optional.empty();
    }
    replica.node.valueBytesRead += state.get().value().orElse(Bytes.EMPTY).size();
    return Optional.of(new ProposedRecord(leader, id, key, row, state.get(), applied.get()));
  }

  /**
   * Whether a transaction has an intent here. One whose removal is pending still counts, so that
   * the requests that wait for it go first.
   */
  public boolean isLocked() {
    return state.intent().isPresent() || applied.intent().isPresent();
  }

  /** Returns the reply to a write that has been or may have been applied; empty if it has not. */
  public Optional<Reply> replyToDuplicate(RecordMessage.WriteRequest request) {
    long known = leader.replica.known();
    Optional<WriteOutcome> earlier = applied.outcomeOf(request.op());
    if (earlier.isPresent()) {
      return Optional.of(new DataReply.WriteReply(earlier.get(), known));
    }
    if (applied.hasEnded(request.op()) || applied.mayForget(request.born())) {
      return Optional.of(new ClientMessage.Forgotten(known));
    }
    return state.hasEnded(request.op()) ? Optional.of(new Dropped()) : Optional.empty();
  }

  /** Returns an upper bound of the size of the record after a write of this size. */
  public long maxBytes(int writeBytes) {
    long entries = 2L * IndexEntries.bytes(row.indexEntries());
    List<ArcIndex> indexes = leader.overlay.marks().indexes();
    for (int i = 0; i < indexes.size(); i++) {
      entries += indexes.get(i).definition().covers(key) ? IndexEntries.MAX_BYTES : 0;
    }
    return bytes(state) + OPERATION_BYTES + entries + writeBytes;
  }

  private int bytes(StoredState of) {
    int bytes =
        ROW_BYTES
            + FieldRanges.bytes(key)
            + of.value().orElse(Bytes.EMPTY).size()
            + RecordMessage.MAX_UTF_8 * of.contentType().orElse("").length()
            + of.attachedBytes()
            + OPERATION_BYTES * of.done().size();
    if (of.intent().isPresent()) {
      Intent intent = of.intent().get();
      bytes +=
          3 * ROW_BYTES
              + intent.write().map(FieldRanges::bytes).orElse(0)
              + FieldRanges.bytes(intent.primary());
      bytes += intent.others().stream().mapToInt(other -> FieldRanges.bytes(other) + 2).sum();
    }
    return bytes;
  }

  /** Returns the outcome that a write has at the arc's time {@code now}. */
  public WriteOutcome evaluate(Write write, long now) {
    ArcMarks marks = leader.overlay.marks();
    return state.asOf(now, 0, marks).evaluate(write, marks);
  }

  /**
   * Proposes the state after a write of a request, in the entry that has been reserved. Returns the
   * size of what the entry repeats of the record, unless that is small.
   */
  public int write(
      RecordMessage.WriteRequest request, Write write, WriteOutcome outcome, long now) {
    long index = leader.overlay.lastIndex();
    // A gateway names the payers of effects itself.
    String token =
        write.postings().isEmpty() ? FairShare.ANONYMOUS : leader.replica.node.callers.token();
    Write charged = token.equals(FairShare.ANONYMOUS) ? write : write.paidBy(token);
    replace(
        state
            .asOf(now, index, leader.overlay.marks())
            .after(index, now, request.op(), request.endedBefore(), charged, outcome));
    return state.attachedBytes()
        + OPERATION_BYTES * state.done().size()
        + state
            .intent()
            .map(intent -> intent.others().stream().mapToInt(String::length).sum())
            .orElse(0);
  }

  /** Proposes a tombstone if the record has expired. */
  void expire(long now) {
    if (state.isExpired(now)) {
      replace(state.asOf(now, leader.overlay.reserve(maxBytes(0)), leader.overlay.marks()));
    }
  }

  /** Proposes a new state, in the entry that has been reserved. */
  public void replace(StoredState after) {
    List<ArcIndex> indexes = leader.overlay.marks().indexes();
    if (indexes.isEmpty()) {
      replace(after, List.of());
    } else if (after.value().equals(state.value()) && staged(after).equals(staged(state))) {
      replace(after, row.indexEntries());
    } else {
      replace(after, IndexEntries.of(indexes, key, after));
    }
  }

  private static Optional<Bytes> staged(StoredState of) {
    return of.intent().flatMap(Intent::value);
  }

  /** Proposes the entries in secondary indexes that the record should have, if it has others. */
  public boolean reindex() {
    List<String> entries = IndexEntries.of(leader.overlay.marks().indexes(), key, state);
    boolean differs = !entries.equals(row.indexEntries());
    if (differs) {
      replace(
          state.rewrittenIn(leader.overlay.reserve(maxBytes(IndexEntries.bytes(entries)))),
          entries);
    }
    return differs;
  }

  private void replace(StoredState after, List<String> entries) {
    Overlay overlay = leader.overlay;
    overlay.count(
        (long) bytes(after) + IndexEntries.bytes(entries) + IndexEntries.bytes(row.indexEntries()));
    if (state.value().isPresent() && after.value().isEmpty()) {
      overlay.freesSpace();
    }
    Optional<Bytes> staged = staged(after);
    long valueRow = store(after.value(), 0);
    long stagedRow = store(staged, valueRow);
    if (row instanceof LargeRecord before) {
      for (long number : new long[] {before.valueRow(), before.stagedRow()}) {
        if (number != 0 && number != valueRow && number != stagedRow) {
          overlay.put(id, StorageKeys.ofValue(id, number), null, 0);
        }
      }
    }
    Stored next = after;
    if (valueRow != 0 || stagedRow != 0 || !entries.isEmpty()) {
      StoredState rest =
          LargeRecord.withValues(after, stub(after.value(), valueRow), stub(staged, stagedRow));
      next = new LargeRecord(rest, valueRow, stagedRow, entries);
    }
    boolean hasNewEntries =
        !entries.isEmpty()
            && !(row.indexEntries().containsAll(entries)
                && row.entriesUntil() == next.entriesUntil());
    overlay.put(
        id,
        key,
        next,
        flags(after) | (hasNewEntries ? RowChange.NEW_ENTRIES : 0),
        row.indexEntries());
  }

  private static Optional<Bytes> stub(Optional<Bytes> value, long number) {
    return number == 0 ? value : Optional.of(Bytes.EMPTY);
  }

  /** Returns the number of the row with a value, which is added unless it exists; 0: none. */
  private long store(Optional<Bytes> value, long taken) {
    if (value.isEmpty() || value.get().size() <= MAX_INLINE_BYTES) {
      return 0;
    }
    long last = taken;
    if (row instanceof LargeRecord before) {
      if (before.valueRow() != 0 && value.equals(state.value())) {
        return before.valueRow();
      }
      if (before.stagedRow() != 0 && value.equals(state.intent().flatMap(Intent::value))) {
        return before.stagedRow();
      }
      last = Math.max(last, Math.max(before.valueRow(), before.stagedRow()));
    }
    long index = leader.overlay.lastIndex();
    long number = Math.max(index, last + 1);
    leader.overlay.put(
        id, StorageKeys.ofValue(id, number), new Stored.Value(index, value.get()), 0);
    return number;
  }

  private int flags(StoredState after) {
    int flags = after.changed() == leader.overlay.lastIndex() ? RowChange.NEW_VERSION : 0;
    if (row.isInKeyIndex() != after.isInKeyIndex() || row.indexedUntil() != after.indexedUntil()) {
      flags |= after.isInKeyIndex() ? RowChange.INDEXED : RowChange.UNINDEXED;
    }
    if (after.intent().isPresent()) {
      return flags | RowChange.LOCKED;
    }
    return state.intent().isPresent() ? flags | RowChange.UNLOCKED : flags;
  }
}
