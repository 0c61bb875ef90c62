package io.kringle.replication.raft;

/**
 * Tracks whether a replica's key-value records form a consistent state. After a restart, snapshot
 * or repair they may reflect entries that are not applied yet. The replay of the log then takes
 * some of them back in time, and may part a record from its value. They are consistent once
 * everything that was committed at the start is applied.
 *
 * <p>A leader that has committed an entry of its own term has committed all earlier ones (Ongaro,
 * Ousterhout 2014, section 8), so its commit index suffices.
 */
public final class RecordConsistency {
  private static final long UNKNOWN = Long.MAX_VALUE;

  private final Replica replica;

  /** The records are consistent once this index is applied. */
  private long from = UNKNOWN;

  /** Any entry in the log may have been applied before. */
  private long atLeast;

  public RecordConsistency(Replica replica) {
    this.replica = replica;
  }

  /** Marks the records as inconsistent. */
  public void lost() {
    from = UNKNOWN;
    atLeast = replica.log.last();
  }

  /** Records the commit index of the current leader. */
  void committed(long index) {
    if (from == UNKNOWN && replica.log.matches(index, replica.term())) {
      from = Math.max(index, atLeast);
    }
  }

  public boolean holds() {
    return replica.hasAllRecords() && replica.applied() >= Math.max(from, replica.copied());
  }
}
