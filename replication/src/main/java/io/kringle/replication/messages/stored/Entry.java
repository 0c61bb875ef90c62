package io.kringle.replication.messages.stored;

import io.kringle.Retention;
import io.kringle.common.Bytes;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.Edit;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.Write;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.spi.RestorePlan;
import java.util.List;
import java.util.Optional;

/** An entry of the Raft log. The leader encodes it once; storage and network share the bytes. */
public sealed interface Entry extends Message {

  long term();

  /** Whether it changes the configuration; one at a time may (Ongaro 2014, section 4.1). */
  default boolean isChange() {
    return this instanceof ChangeMembers
        || this instanceof Split
        || this instanceof PrepareMerge
        || this instanceof RollbackMerge
        || this instanceof CommitMerge;
  }

  /** Returns whether the entry adds data, and so is rejected when space has run out. */
  default boolean hasValue() {
    return this instanceof AddItems
        || this instanceof RestoreRow
        || (this instanceof ChangeCollection change && change.addsData())
        || (this instanceof Put put
            && (put.write().value().isPresent()
                || put.write().is(Edit.Increment.class)
                || put.write().is(Edit.RaiseFence.class)));
  }

  /** Returns whether the entry adds, changes or removes data. */
  default boolean changesRecords() {
    return isDelete() || targetId().isPresent();
  }

  /** Returns whether an arc with this entry is in use: it changes data, or begins a restore. */
  default boolean isData() {
    return changesRecords() || this instanceof MarkRestore;
  }

  /** Returns whether the entry removes data. */
  default boolean isDelete() {
    return this instanceof Expire
        || this instanceof Collect
        || this instanceof KeepItems
        || (this instanceof ChangeCollection change && !change.removed().isEmpty())
        || (this instanceof Put put
            && put.write().value().isEmpty()
            && (put.write().edit().isEmpty() || put.write().is(Edit.Prepare.class)));
  }

  /**
   * Whether earlier entries must be stored and reported first: watchers must hear of a deletion
   * before its tombstone goes.
   */
  default boolean startsBatch() {
    return this instanceof Collect;
  }

  /** Whether the entry changes data that the ring can do without. */
  default boolean isDisposable() {
    return this instanceof ChangeCollection change
        && CollectionKind.of(change.collection()).isDisposable();
  }

  /** Whether the entry must not wait behind a backlog of other data. */
  default boolean isUrgent() {
    return this instanceof ChangeCollection change
        && CollectionKind.of(change.collection()).isUrgent();
  }

  /** Returns the id of the single record, ledger or collection that the entry changes, if any. */
  default Optional<Id> targetId() {
    if (this instanceof Put put) {
      return Optional.of(Id.ofKey(put.write().key()));
    }
    if (this instanceof Expire expire) {
      return Optional.of(Id.ofKey(expire.key()));
    }
    if (this instanceof RestoreRow restore) {
      return Optional.of(StorageKeys.of(restore.key()).id());
    }
    if (this instanceof AddItems items) {
      return Optional.of(items.ledger());
    }
    if (this instanceof ChangeCollection change) {
      return Optional.of(change.collection());
    }
    return this instanceof KeepItems keep ? Optional.of(keep.ledger()) : Optional.empty();
  }

  /** Returns the arc's time of the entry; 0 if it has none. */
  default long time() {
    return 0;
  }

  /** Starts a term; its commit commits all earlier entries (Ongaro, Ousterhout 2014, section 8). */
  record Noop(long term) implements Entry {}

  /** Persists the arc's clock and changes nothing else. */
  record Tick(long term, long time) implements Entry {}

  /** A write to a key, whose condition is evaluated when it is applied. */
  record Put(long term, OpId op, Write write, long time, long endedBefore) implements Entry {}

  /** Turns a record into a tombstone if it has expired at {@code time}. */
  record Expire(long term, String key, long time) implements Entry {}

  /**
   * Removes tombstones. No entry changes such a record between its last change and this entry, so
   * all replicas remove the same ones.
   */
  record Collect(long term, List<Tombstone> tombstones) implements Entry {
    public Collect {
      tombstones = List.copyOf(tombstones);
    }
  }

  /** A tombstone, with its version and the index of its last change. */
  record Tombstone(String key, long version, long index) {}

  /** Makes every replica send the leader its digests as of this entry. */
  record Audit(long term, long round) implements Entry {}

  /**
   * Appends consecutive items to a ledger, and trims the items before {@code first}.
   *
   * @param ops one operation id per payload
   * @param epoch the number of recoveries of the arc when the entry was proposed
   */
  record AddItems(
      long term, Id ledger, List<OpId> ops, List<Bytes> payloads, long time, long first, int epoch)
      implements Entry {
    public AddItems {
      ops = List.copyOf(ops);
      payloads = List.copyOf(payloads);
      FieldRanges.items(ops, payloads);
    }
  }

  /** Trims the items of a ledger before {@code first}, and optionally sets its retention. */
  record KeepItems(long term, Id ledger, Optional<Retention> retention, long first)
      implements Entry {}

  /**
   * Changes items of a collection atomically. The leader has made all decisions, knowing its
   * earlier proposals, so the entry holds only the resulting state. Applying it twice, or over a
   * later state, is harmless.
   *
   * @param addsData see {@link ItemCollections.Change#addsData}
   */
  record ChangeCollection(
      long term,
      Id collection,
      List<ItemCollections.Item> puts,
      List<String> removed,
      long time,
      boolean addsData)
      implements Entry {
    public ChangeCollection {
      puts = List.copyOf(puts);
      removed = List.copyOf(removed);
    }
  }

  /**
   * Stores one row of a backup, whose times and version the leader has converted.
   *
   * @param value encoded as in storage, with its checksum
   * @param mergedFrom the version that a merged record had in the backup; 0 for any other row
   */
  record RestoreRow(long term, String key, Bytes value, long time, long mergedFrom)
      implements Entry {}

  /** Closes the arc for a restore, or opens it again. */
  record MarkRestore(long term, RestorePlan plan, RestoreMark.Step step) implements Entry {}

  /** Changes the membership; {@code by} is the proposing leader. */
  record ChangeMembers(long term, Peer by, List<Peer> voters, List<Peer> learners)
      implements Entry {
    public ChangeMembers {
      voters = List.copyOf(voters);
      learners = List.copyOf(learners);
    }
  }

  /** The ids from {@code at} on become an arc of their own, with the same members. */
  record Split(long term, Id at) implements Entry {}

  /**
   * Freezes the records until the arc is merged into the previous one, or a {@link RollbackMerge}.
   *
   * @param left number of the previous arc
   * @param leftTerm the only term of that arc whose leader may commit the merge
   */
  record PrepareMerge(long term, long left, long leftTerm) implements Entry {}

  /** Cancels a prepared merge. */
  record RollbackMerge(long term) implements Entry {}

  /**
   * Ends this arc and the next one, and starts the merged arc.
   *
   * @param right number of the next arc
   * @param prepared index of the {@link PrepareMerge} in its log, whose term is {@code
   *     preparedTerm}
   * @param to the first id after both arcs
   * @param generation of the merged arc, higher than those of both
   */
  record CommitMerge(
      long term, long right, long prepared, long preparedTerm, Id to, long generation)
      implements Entry {}
}
