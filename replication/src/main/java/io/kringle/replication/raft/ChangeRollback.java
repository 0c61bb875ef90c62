package io.kringle.replication.raft;

import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry.ChangeMembers;
import io.kringle.ring.Peer;
import java.util.Optional;

/**
 * Decides when an uncommitted change of a Raft group's voters may be rolled back. A new voter may
 * lose its disk just after it has replied to the leader. The change then never gets its majority,
 * although the previous voters have one.
 *
 * <p>A rollback is safe because it undoes only one change, which no other change has followed. The
 * two voter sets differ by one node, so their majorities intersect (Ongaro 2014, section 4.1): each
 * set learns what the other elects or commits. Another change can have followed only if this one
 * was committed,
 *
 * <ul>
 *   <li>by a leader of a later term: a majority of the voters has its first entry, so one of the
 *       previous voters has it, and elects no candidate without it;
 *   <li>or by the leader that proposed this change: it proposes no other change before it has
 *       persisted this commit, and then rolls nothing back.
 * </ul>
 *
 * <p>A voter that the change added receives the rollback only once it is committed ({@link
 * Configurations#lastFor}). If the leader fails earlier, a candidate with the change in its log
 * needs that vote.
 */
public final class ChangeRollback {
  private ChangeRollback() {}

  /**
   * Returns the configuration to which a leader may roll back when too few voters reply. The leader
   * must vote in it, or it would lead a group that cannot elect it.
   */
  public static Optional<Configuration> ofLeader(Replica replica) {
    return replica
        .configurations
        .beforeTheOnlyOneAfter(replica.commit())
        .filter(each -> !each.voters().equals(replica.configuration().voters()))
        .filter(each -> each.votes(replica.node.self()));
  }

  /**
   * Returns the previous configuration if its voters may elect this node for a rollback. That holds
   * only for the node that proposed the change, after a restart.
   */
  public static Optional<Configuration> ofCandidate(Replica replica) {
    return ofLeader(replica).filter(before -> hasProposedTheLatest(replica));
  }

  private static boolean hasProposedTheLatest(Replica replica) {
    Peer self = replica.node.self();
    return replica.log.entry(replica.configurations.latestIndex()) instanceof ChangeMembers change
        && change.term() == replica.log.lastTerm()
        && Configuration.same(change.by(), self);
  }
}
