package io.kringle.replication.records;

import io.kringle.replication.arcs.leader.DecodedRow;
import io.kringle.replication.arcs.leader.Overlay;
import io.kringle.replication.arcs.leader.Sweeper;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.Replica;
import java.util.List;

/**
 * Removes the markers of deleted records (tombstones) once they are old enough.
 *
 * <p>A log entry removes a tombstone, so that no replica can resurrect the record: each member
 * applies that entry, or receives a snapshot without the tombstone. A tombstone must stay while an
 * entry for its key is pending, and while it has a fence, an alarm or an intent.
 */
record TombstoneCollector(Replica replica, Overlay overlay) {
  private static final int ROW_BYTES = 32;

  /** Proposes to remove the old tombstones among some rows. */
  void collect(List<DecodedRow> rows) {
    long maxAge = Sweeper.gracePeriod(replica.node, replica.node.config.tombstoneAge()).toMillis();
    for (DecodedRow row : rows) {
      if (row.value() instanceof StoredState state
          && !state.isIndexed()
          && !state.isPinned()
          && replica.clock.now() - state.time() >= maxAge
          && overlay.covers(row.id())
          && !overlay.contains(row.key())) {
        overlay.take(ROW_BYTES + FieldRanges.bytes(row.key()));

        overlay.put(row.id(), row.key(), null, 0);
        overlay.mark(overlay.marks().raisedBy(state.index(), state.version()));
        overlay.freesSpace();
      }
    }
  }
}
