package io.kringle.replication.internal.consensus;

import io.kringle.replication.messages.Configuration;
import io.kringle.replication.messages.Entry;
import io.kringle.ring.Peer;
import java.util.Optional;

/**
 * When a change of voters that is not committed may be taken back. A new voter may lose its disk
 * just after it has told the leader that it is there. The change then never gets its majority,
 * although the voters of before have one.
 *
 * <p>This is safe because only one change is taken back, and no other change has followed it. The
 * two sets of voters differ by one node, so that any majority of one has a voter in common with any
 * majority of the other (Ongaro 2014, section 4.1). What one set elects or commits, the other knows
 * of. Another change can have followed only if this one was committed,
 *
 * <ul>
 *   <li>by a leader of a later term: a majority of the voters has its first entry, so that one of
 *       the former voters has it, and elects no candidate without it;
 *   <li>or by the leader that proposed this change: it proposes no other before it has recorded
 *       that this one is committed, and then takes nothing back.
 * </ul>
 *
 * <p>A voter that the change has added hears only of the committed rollback ({@link
 * Configurations#lastFor}). Should the leader be lost before, a candidate that has the change in
 * its log needs this vote.
 */
public final class ChangeRollback {
  private ChangeRollback() {}

  /**
   * The configuration to which a leader may return by another change, when too few of its voters
   * answer. The leader votes there: else it would lead a group that cannot elect it.
   */
  public static Optional<Configuration> ofLeader(Replica replica) {
    return replica
        .configurations
        .beforeTheOnlyOneAfter(replica.commit())
        .filter(each -> !each.voters().equals(replica.configuration().voters()))
        .filter(each -> each.votes(replica.node.self()));
  }

  /**
   * The former configuration, if its voters may elect this node so that it returns to them: only
   * the node that has proposed the change, after a restart.
   */
  public static Optional<Configuration> ofCandidate(Replica replica) {
    return ofLeader(replica).filter(before -> hasProposedTheLatest(replica));
  }

  private static boolean hasProposedTheLatest(Replica replica) {
    Peer self = replica.node.self();
    return replica.log.entry(replica.configurations.latestIndex())
            instanceof Entry.ChangeMembers change
        && change.term() == replica.log.lastTerm()
        && Configuration.same(change.by(), self);
  }
}
