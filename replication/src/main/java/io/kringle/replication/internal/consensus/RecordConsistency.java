package io.kringle.replication.internal.consensus;

/**
 * Whether the records of a replica are of one moment. After a restart, a snapshot or a repair they
 * may contain entries that are yet to be applied, and lack tombstones that a later entry collected;
 * while the log is applied over them, some are as they never were. All is well once everything is
 * applied that was committed when that began.
 *
 * <p>A leader that has committed an entry of its own term has committed all that ever was (Ongaro,
 * Ousterhout 2014, section 8). So what it says to be committed is far enough.
 */
public final class RecordConsistency {
  private static final long UNKNOWN = Long.MAX_VALUE;

  private final Replica replica;

  /** With everything up to here applied, the records are of one moment. */
  private long from = UNKNOWN;

  /** Whatever is in the log may have been applied before. */
  private long atLeast;

  public RecordConsistency(Replica replica) {
    this.replica = replica;
  }

  /** The records are of several moments as of now. */
  public void lost() {
    from = UNKNOWN;
    atLeast = replica.log.last();
  }

  /** The leader of this term says that everything up to {@code index} is committed. */
  void committed(long index) {
    Log log = replica.log;
    boolean isInLog = index >= log.base() && index <= log.last();
    if (from == UNKNOWN && isInLog && log.termAt(index) == replica.term()) {
      from = Math.max(index, atLeast);
    }
  }

  public boolean holds() {
    return replica.applied() >= from;
  }
}
