package io.kringle.replication.raft;

import io.kringle.replication.Reads;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.ring.Arc;
import java.util.List;
import java.util.Optional;

/**
 * Applies the log entries of one kind of data to the {@link AppliedState} of one replica. Each
 * machine sees every entry, and ignores those of the others.
 *
 * <p>Applying is deterministic and total: any entry, even an invalid one, has the same result at
 * every replica. The stored rows may be ahead of the log that is replayed over them.
 */
public interface StateMachine {
  /**
   * Applies an entry to an arc; returns false, without effect, if a row that it needs is corrupt.
   */
  boolean apply(long index, Entry entry, Arc arc, Effects effects);

  /** Predicts what {@link #apply} reads. It sees the entries in order, and may be wrong. */
  default Optional<Reads> reads(Entry entry) {
    return Optional.empty();
  }

  /** Called with the rows that any machine has put, just before they go to storage. */
  default void stored(List<WriteBuffer.Row> rows, Arc arc, Effects effects) {}
}
