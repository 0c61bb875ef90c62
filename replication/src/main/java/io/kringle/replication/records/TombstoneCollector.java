package io.kringle.replication.records;

import io.kringle.replication.arcs.leader.Sweeper;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.raft.WriteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Removes the markers of deleted records (tombstones) once they are old enough.
 *
 * <p>A log entry removes a tombstone, so that no replica can resurrect the record: each member
 * applies that entry, or receives a snapshot without the tombstone. A tombstone must stay while an
 * entry for its key is pending, and while it has a fence, an alarm or an intent.
 */
final class TombstoneCollector {
  private final Replica replica;

  TombstoneCollector(Replica replica) {
    this.replica = replica;
  }

  /** Proposes to remove the old tombstones among some rows. */
  void collect(List<WriteBuffer.Row> rows) {
    long maxAge = Sweeper.gracePeriod(replica.node, replica.node.config.tombstoneAge()).toMillis();
    List<Entry.Tombstone> gone = new ArrayList<>();
    for (WriteBuffer.Row row : rows) {
      if (row.value() instanceof StoredState state && isOld(state, maxAge)) {
        gone.add(new Entry.Tombstone(row.key(), state.version(), state.index()));
      }
    }
    if (!gone.isEmpty()) {
      Set<String> pendingKeys = pendingKeys();
      gone.removeIf(tombstone -> pendingKeys.contains(tombstone.key()));
    }
    if (!gone.isEmpty()) {
      replica.append(new Entry.Collect(replica.term(), gone));
    }
  }

  private boolean isOld(StoredState state, long maxAgeMillis) {
    long age = replica.clock.now() - state.time();
    return !state.isIndexed() && !state.isPinned() && age >= maxAgeMillis;
  }

  /** Returns the keys that unapplied entries will change. */
  private Set<String> pendingKeys() {
    Set<String> keys = new HashSet<>();
    for (Entry entry : replica.unapplied().toList()) {
      RecordMachine.keyOf(entry).ifPresent(keys::add);
      if (entry instanceof Entry.Collect collect) {
        collect.tombstones().forEach(each -> keys.add(each.key()));
      }
    }
    return keys;
  }
}
