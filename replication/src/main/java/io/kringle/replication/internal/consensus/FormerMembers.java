package io.kringle.replication.internal.consensus;

import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.RemovedReplica;
import io.kringle.ring.Peer;
import java.util.Optional;

/** Notifies nodes that they were removed from a replica group. */
public final class FormerMembers {
  private FormerMembers() {}

  /**
   * Notifies a former member once its removal is committed; it then keeps only a {@link
   * RemovedReplica}. Each generation has one committed configuration, so a different one of the
   * same generation was never committed.
   */
  public static void notifyRemoved(Replica replica, Peer peer, long itsGeneration) {
    Configuration committed = replica.configurations.applied();
    if (committed.generation() >= itsGeneration
        && !committed.includes(peer)
        && !replica.configuration().includes(peer)) {
      replica.node.send(
          peer,
          new MemberMessage.Removed(
              replica.arc,
              committed.generation(),
              replica.term(),
              replica.splits.all(),
              Optional.empty()));
    }
  }
}
