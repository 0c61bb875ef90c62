package io.kringle.replication.internal.consensus;

import io.kringle.replication.messages.Configuration;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.RemovedReplica;
import io.kringle.ring.Peer;
import java.util.Optional;

/** Tells nodes that they are members of an arc no more. */
public final class FormerMembers {
  private FormerMembers() {}

  /**
   * Tells a former member so, if the change is committed: it keeps no more than a {@link
   * RemovedReplica}. What is committed has one configuration of each generation, so that a member's
   * other one of the same generation was never committed.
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
