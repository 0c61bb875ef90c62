package io.kringle.replication.raft;

import io.kringle.replication.Integrity;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.raft.MemberProgress.Doubt;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Brings back the followers that have lost writes, as in the recovery of Viewstamped Replication
 * (Liskov, Cowling 2012, section 4.3). Such a follower may have forgotten a later term, so its
 * replies count only once enough intact voters have confirmed the leader since its report. It then
 * lacks nothing but entries of this leader's log.
 */
final class DoubtedFollowers {
  private static final long RETRY_NANOS = Duration.ofMillis(300).toNanos();

  private final Replica replica;
  private final Quorum members;

  /** Requests a round of replies from all members, and returns its number. */
  private final LongSupplier rounds;

  /** Whether all voters have elected this leader, so that none of them knows a later one. */
  private final boolean isUnanimous;

  private long roundAt;

  DoubtedFollowers(Replica replica, Quorum members, LongSupplier rounds, boolean isUnanimous) {
    this.replica = replica;
    this.members = members;
    this.rounds = rounds;
    this.isUnanimous = isUnanimous;
  }

  /** Notes the integrity in a reply, before its other fields are used. */
  void onReply(MemberProgress member, ReplicationMessage.Promise reply) {
    member.integrity = reply.integrity();
    if (member.integrity == Integrity.INTACT) {
      member.doubt = null;
      member.counts = true;
      return;
    }
    long bootId = reply.disk().orElseThrow().bootId();
    Doubt doubt = member.doubt;
    if (doubt == null || doubt.bootId() != bootId || member.integrity == Integrity.DIVERGED) {
      member.forget(replica.log.last());
      member.counts = false;
    }
    if (member.integrity == Integrity.DIVERGED) {
      member.doubt = null;
    } else if (doubt == null || doubt.bootId() != bootId) {
      member.doubt = new Doubt(bootId, startRound(), replica.log.last());
    } else if (member.counts) {
      reinstate(member, doubt);
    } else if (replica.node.world.now() - roundAt >= RETRY_NANOS) {
      startRound();
    }
  }

  private long startRound() {
    roundAt = replica.node.world.now();
    return rounds.getAsLong();
  }

  /** Lets the followers count whose round is confirmed. */
  void advance() {
    for (int i = 0; i < members.others().size(); i++) {
      MemberProgress member = members.others().get(i);
      Doubt doubt = member.doubt;
      if (doubt != null
          && !member.counts
          && (isUnanimous || members.haveIntactVotersAnswered(doubt.round()))) {
        member.counts = true;
        reinstate(member, doubt);
      }
    }
  }

  private void reinstate(MemberProgress member, Doubt doubt) {
    replica.node.send(
        member.peer,
        new LogMessage.Reinstate(
            replica.arc, replica.generation(), replica.term(), doubt.bootId(), doubt.index()));
  }
}
