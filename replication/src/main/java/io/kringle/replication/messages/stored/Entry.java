package io.kringle.replication.messages.stored;

import io.kringle.Names;
import io.kringle.replication.ItemCollections;
import io.kringle.ring.Added;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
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
        || this instanceof CommitMerge
        || this instanceof Resume;
  }

  /** Whether a new replica takes the place of one that applies this entry. */
  default boolean endsLog() {
    return this instanceof CommitMerge || this instanceof Resume;
  }

  /** Returns whether the entry adds data, and so is rejected when space has run out. */
  default boolean hasValue() {
    return false;
  }

  /** Returns whether the entry adds, changes or removes data. */
  default boolean changesRecords() {
    return false;
  }

  /**
   * Returns whether every member syncs the entry to its disk, whatever its durability. A power
   * failure then takes only data of the latest term, and no change of the group (ADR 14).
   */
  default boolean requiresSync() {
    return isChange() || this instanceof Noop;
  }

  /** Returns the arc's time of the entry; 0 if it has none. */
  default long time() {
    return 0;
  }

  /** Starts a term; its commit commits all earlier entries (Ongaro, Ousterhout 2014, section 8). */
  record Noop(long term) implements Entry {}

  /**
   * Records that the arc may have lost committed entries, and ends its log. Each member continues
   * with its records in the lineage of the fence, as after a forced recovery (ADR 14).
   *
   * @param timeOfDay the leader's, in milliseconds since 1970; 0 before format 6
   */
  record Resume(long term, RecoveryFence fence, @Added long timeOfDay) implements Entry {}

  /** Persists the arc's clock and changes nothing else. */
  record Tick(long term, long time) implements Entry {}

  /**
   * Changes stored data atomically. The leader has made all decisions, so the entry holds only
   * their results, which a replica stores without reading anything.
   *
   * @param rows at most one for each key
   * @param groups in the order of their changes
   * @param marks the new marks of the arc, if they have changed
   * @param isDelete whether the entry removes data
   */
  record Rows(
      long term,
      long time,
      List<RowChange> rows,
      List<RowGroup> groups,
      Optional<ArcMarks> marks,
      boolean hasValue,
      boolean isDelete)
      implements Entry {
    public Rows {
      rows = List.copyOf(rows);
      groups = List.copyOf(groups);
    }

    @Override
    public boolean changesRecords() {
      return !rows.isEmpty() || !groups.isEmpty();
    }

    /** A power failure must not bring a revoked access token back. */
    @Override
    public boolean requiresSync() {
      for (int i = 0; i < rows.size(); i++) {
        if (rows.get(i).key().startsWith(Names.TOKENS)) {
          return true;
        }
      }
      return false;
    }
  }

  /** Rows of one collection. They may be tiny and many, so they share their id and key prefix. */
  record RowGroup(Id id, List<ItemCollections.Item> puts, List<String> removed) {
    public RowGroup {
      puts = List.copyOf(puts);
      removed = List.copyOf(removed);
    }
  }

  /** Makes every replica send the leader its digests as of this entry. */
  record Audit(long term, long round) implements Entry {}

  /** Changes the membership; {@code by} is the proposing leader. */
  record ChangeMembers(long term, Peer by, List<Peer> voters, List<Peer> learners)
      implements Entry {
    public ChangeMembers {
      voters = List.copyOf(voters);
      learners = List.copyOf(learners);
    }
  }

  /**
   * The ids from {@code at} on become an arc of their own, with the same members.
   *
   * @param number of the new arc, or {@link PastSplit#DERIVED}
   */
  record Split(long term, Id at, @Added(omitZero = true) long number) implements Entry {
    public Split(long term, Id at) {
      this(term, at, PastSplit.DERIVED);
    }
  }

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
   * @param number of the merged arc, or {@link PastSplit#DERIVED}
   */
  record CommitMerge(
      long term,
      long right,
      long prepared,
      long preparedTerm,
      Id to,
      long generation,
      @Added(omitZero = true) long number)
      implements Entry {
    public CommitMerge(
        long term, long right, long prepared, long preparedTerm, Id to, long generation) {
      this(term, right, prepared, preparedTerm, to, generation, PastSplit.DERIVED);
    }
  }
}
