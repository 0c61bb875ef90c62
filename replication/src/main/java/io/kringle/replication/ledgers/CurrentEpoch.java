package io.kringle.replication.ledgers;

import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.replication.raft.Replica;

/** The epoch in which the ledgers of an arc number their items. */
final class CurrentEpoch {
  private CurrentEpoch() {}

  static int of(Replica replica) {
    return replica.marks().ledgerEpoch(RecoveryFence.recoveries(replica.generation()));
  }
}
