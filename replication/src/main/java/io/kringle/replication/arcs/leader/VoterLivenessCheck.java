package io.kringle.replication.arcs.leader;

import io.kringle.common.Timer;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.raft.Leadership;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;

/**
 * Checks that a Raft group's future voters are alive, before the leader proposes to change them. A
 * node that replied a moment ago may have lost its disk since. A change that most of its voters
 * cannot accept is neither committed nor rolled back, although the previous voters are alive.
 *
 * <p>Invariant: at most one check is in flight; it ends with a majority or after {@link #TIMEOUT}.
 */
public final class VoterLivenessCheck {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final ReplicationContext node;
  private final Leadership leadership;
  private List<Peer> called = List.of();
  private long round;
  private Timer timer = Timer.NONE;

  VoterLivenessCheck(ReplicationContext node, Leadership leadership) {
    this.node = node;
    this.leadership = leadership;
  }

  /**
   * Whether a majority of {@code voters} has replied since the check of this set began. If not,
   * they are probed, and the {@link MembershipChanger} reruns later.
   */
  boolean hasMajorityReplied(List<Peer> voters) {
    if (!called.equals(voters)) {
      end();
      called = voters;
      round = leadership.startRound();
      timer = node.world.after(TIMEOUT, this::onTimeout);
    }
    long there =
        voters.stream()
            .filter(voter -> node.isSelf(voter) || leadership.hasReplied(voter, round))
            .count();
    if (there <= voters.size() / 2) {
      return false;
    }
    end();
    return true;
  }

  boolean isInFlight() {
    return !called.isEmpty();
  }

  private void onTimeout() {
    end();
    leadership.reconcile();
  }

  void end() {
    timer.cancel();
    timer = Timer.NONE;
    called = List.of();
  }
}
