package io.kringle.replication.messages;

import io.kringle.Retention;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.Write;
import io.kringle.ring.Added;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Optional;

/**
 * What a log consists of. Encoded once, by the leader that proposes it; storage and network share
 * the bytes.
 */
public sealed interface Entry extends Message {

  /** The term in which it was proposed. */
  long term();

  /** Changes configurations, so that only one may be under way (Ongaro 2014, section 4.1). */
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
        || (this instanceof ChangeCollection change && change.addsData())
        || (this instanceof Put put && put.write().value().isPresent());
  }

  /** Returns whether the entry removes data. */
  default boolean isDelete() {
    return this instanceof Expire
        || this instanceof Collect
        || this instanceof KeepItems
        || (this instanceof ChangeCollection change && !change.removed().isEmpty())
        || (this instanceof Put put && put.write().value().isEmpty());
  }

  /** Where the one thing lies that it is about; empty if it is about the arc. */
  default Optional<Id> targetId() {
    if (this instanceof Put put) {
      return Optional.of(Id.ofKey(put.write().key()));
    }
    if (this instanceof Expire expire) {
      return Optional.of(Id.ofKey(expire.key()));
    }
    if (this instanceof AddItems items) {
      return Optional.of(items.ledger());
    }
    if (this instanceof ChangeCollection change) {
      return Optional.of(change.collection());
    }
    return this instanceof KeepItems keep ? Optional.of(keep.ledger()) : Optional.empty();
  }

  /** Of the arc's clock; 0 where it is of no account. */
  default long time() {
    return 0;
  }

  /**
   * Begins a term: once it is committed, so is everything before it (Ongaro, Ousterhout 2014,
   * section 8).
   */
  record Noop(long term) implements Entry {}

  /**
   * Persists the arc's clock and changes nothing else.
   *
   * @param time of the arc's clock
   */
  record Tick(long term, long time) implements Entry {}

  /**
   * A write; whether its condition holds is seen when it is applied.
   *
   * @param time of the arc's clock
   * @param endedBefore as the origin said, see {@link RecordMessage.WriteRequest}
   */
  record Put(long term, OpId op, Write write, long time, @Added long endedBefore)
      implements Entry {}

  /**
   * A record's time is over, if it is: it becomes a tombstone.
   *
   * @param time of the arc's clock
   */
  record Expire(long term, String key, long time) implements Entry {}

  /**
   * Tombstones go. No entry between the last one that touched such a record and this one touches
   * it, so all replicas agree about what goes.
   */
  record Collect(long term, List<Tombstone> tombstones) implements Entry {
    public Collect {
      tombstones = List.copyOf(tombstones);
    }
  }

  /**
   * One tombstone.
   *
   * @param version that it had
   * @param index of the last entry that touched it
   */
  record Tombstone(String key, long version, long index) {}

  /**
   * Every replica tells the leader by what digests its records are known, as of this entry.
   *
   * @param round names the audit
   */
  record Audit(long term, long round) implements Entry {}

  /**
   * A ledger's next items, in this order and without any other between them.
   *
   * @param ops by which they were appended, one for each payload
   * @param at the number that the first is to have, or {@link LedgerMessage.Add#ANYWHERE}; if it
   *     would have another, nothing is done
   * @param time of the arc's clock
   * @param first items before this one go
   */
  record AddItems(
      long term, Id ledger, List<OpId> ops, List<Bytes> payloads, long at, long time, long first)
      implements Entry {
    public AddItems {
      ops = List.copyOf(ops);
      payloads = List.copyOf(payloads);
      FieldRanges.items(ops, payloads);
    }
  }

  /**
   * Old items of a ledger go.
   *
   * @param retention that the ledger has from now on; empty: it stays
   * @param first items before this one go
   */
  record KeepItems(long term, Id ledger, Optional<Retention> retention, long first)
      implements Entry {}

  /**
   * Items of an item collection are changed together. What is to be decided was decided by the
   * leader, which knows what it has proposed before: so this says how they are afterwards, and to
   * apply it twice, or over a later state, does no harm.
   *
   * @param time of the arc's clock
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
   * Other members.
   *
   * @param by the leader that proposed it
   */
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
   * The arc is about to become a part of the one before it: from here on its records stay as they
   * are, until it is merged or a {@link RollbackMerge} follows.
   *
   * @param left number of the arc before it
   * @param leftTerm in which the leader of that arc may merge the two; no other leader may
   */
  record PrepareMerge(long term, long left, long leftTerm) implements Entry {}

  /** The arc is not merged after all. */
  record RollbackMerge(long term) implements Entry {}

  /**
   * The arc ends here, and so has the one after it: one arc of both begins.
   *
   * @param right number of the arc after it
   * @param prepared index of the {@link PrepareMerge} in the log of that arc
   * @param preparedTerm of that entry
   * @param to first id after both
   * @param generation of the new arc, higher than those of both
   */
  record CommitMerge(
      long term, long right, long prepared, long preparedTerm, Id to, long generation)
      implements Entry {}
}
