package io.kringle.replication.arcs;

import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.RecoveryMessage;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.stored.CommittedTerms;
import io.kringle.replication.messages.stored.PastMerge;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Optional;

/**
 * The queries by which a replica asks other nodes whether an unknown sender belongs to its Raft
 * group.
 *
 * @param sender a node that the replica does not know
 * @param isUnconfirmed whether the replica's members have not replied for a while
 */
record MessageChecks(
    RaftGroup group, Peer sender, ReplicationMessage message, boolean isUnconfirmed)
    implements ConfigurationLookup.Checks {

  @Override
  public long arc() {
    return group.replica.arc;
  }

  /** Returns the first id of the replica that the message concerns. */
  @Override
  public Id from() {
    Arc range = group.replica.range();
    return allegedSuccessor()
        .or(() -> allegedEmptying().map(RecoveryFence::range))
        .filter(whole -> !whole.contains(range.from()) && range.contains(whole.from()))
        .map(Arc::from)
        .orElse(range.from());
  }

  /** Returns the fence by which the sender claims that the range was declared empty. */
  private Optional<RecoveryFence> allegedEmptying() {
    return message instanceof RecoveryMessage.Recovered recovered
            && recovered.fence().hasEmptied(group.replica.generation())
        ? Optional.of(recovered.fence())
        : Optional.empty();
  }

  /** Returns what the sender claims to be committed. It counts only for a confirmed removal. */
  List<CommittedTerms> histories() {
    return message instanceof MemberMessage.Removed removed ? removed.histories() : List.of();
  }

  /** Returns the arc that the sender claims to be the successor. */
  private Optional<Arc> allegedSuccessor() {
    return message instanceof MemberMessage.Removed removed
        ? removed.merge().map(merge -> merge.whole().arc())
        : Optional.empty();
  }

  @Override
  public boolean isAbout(ConfigurationReport report) {
    return report.arc() == group.replica.arc
        || successor(report).isPresent()
        || report.fenceOver(group.replica).isPresent();
  }

  /** Returns the actual successor, if the sender claims that there is one. */
  Optional<PastMerge> successor(ConfigurationReport report) {
    return allegedSuccessor().flatMap(any -> report.successorOf(group.replica, from()));
  }

  @Override
  public boolean knows(Peer voter) {
    return group.replica.configurations.contains(voter);
  }

  @Override
  public boolean isKeptHere() {
    return true;
  }

  /**
   * Members that have all missed the fate of their arc cannot name its current members or
   * successor, and would only keep each other from finding out. A range is declared empty only
   * while all its members are away, so none of them can know.
   */
  @Override
  public boolean isEquallyStale(ConfigurationReport report) {
    if (allegedEmptying().isPresent()) {
      return allegedEmptying().get().hasEmptied(report.generation());
    }
    return isUnconfirmed
        && (allegedSuccessor().isPresent() || message.generation() > report.generation())
        && group.replica.leader().isEmpty()
        && report.arc() == group.replica.arc
        && report.reply().leaderless();
  }

  @Override
  public boolean isUseful(ConfigurationReport report) {
    boolean isNews =
        report.names(sender)
            && SenderVerification.isInReach(group, message, report.term(), report.generation());
    return isNews
        || report.excludes(group.replica)
        || successor(report).isPresent()
        || report.fenceOver(group.replica).isPresent();
  }
}
