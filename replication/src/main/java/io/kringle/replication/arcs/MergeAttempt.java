package io.kringle.replication.arcs;

import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Id;
import java.time.Duration;

/**
 * Merges the Raft groups of two adjacent key ranges that have the same nodes and leader. The right
 * arc freezes ({@link Entry.PrepareMerge}), all its members catch up, and the left arc commits the
 * merge ({@link Entry.CommitMerge}).
 *
 * <p>Invariants: only this attempt commits the merge that it prepared, and only in the same term of
 * the left arc. On abort it either rolls back the right arc, or forces the left arc into a new
 * term, which tells any leader of the right arc that it may roll back ({@link
 * Replica#hasOutlived}).
 */
final class MergeAttempt {
  private static final Duration STEP = Duration.ofMillis(2);
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();

  private final ReplicationContext node;
  private final RaftGroup left;
  private final RaftGroup right;
  private final long leftTerm;
  private final long leftGeneration;
  private final long rightTerm;
  private final long since;
  private long prepared;
  private boolean isCommitSent;
  private boolean isInFlight = true;
  private boolean hasTimedOut;

  MergeAttempt(ReplicationContext node, RaftGroup left, RaftGroup right) {
    this.node = node;
    this.left = left;
    this.right = right;
    leftTerm = left.replica.term();
    leftGeneration = left.replica.generation();
    rightTerm = right.replica.term();
    since = node.world.now();
  }

  boolean isInFlight() {
    return isInFlight;
  }

  /** Whether the attempt was rolled back because a member responded too slowly. */
  boolean hasTimedOut() {
    return hasTimedOut;
  }

  void begin() {
    leading(right).change(new Entry.PrepareMerge(rightTerm, left.replica.arc, leftTerm));
    prepared = right.replica.log.last();
    node.world.after(STEP, this::step);
  }

  private static Leadership leading(RaftGroup group) {
    return group.leadership().orElseThrow();
  }

  private static boolean isLed(RaftGroup group, long term) {
    return group.replica.isAlive() && group.replica.isLeader() && group.replica.term() == term;
  }

  private void step() {
    boolean isPrepared = isLed(right, rightTerm) && right.replica.applied() >= prepared;
    if (!isLed(left, leftTerm)) {
      isInFlight = false;
    } else if (!isLed(right, rightTerm)) {
      isInFlight = false;
      left.election.leaderLost();
    } else if (isPrepared && allVotersCaughtUp() && isUnchanged()) {
      isInFlight = false;
      decide();
    } else if (isPrepared && node.world.now() - since > TIMEOUT_NANOS) {
      isInFlight = false;
      hasTimedOut = true;
      leading(right).change(new Entry.RollbackMerge(rightTerm));
      awaitRollback(right.replica.log.last());
    } else {
      if (isPrepared && !isCommitSent) {
        isCommitSent = true;
        leading(right).broadcastCommit();
      }
      node.world.after(STEP, this::step);
    }
  }

  /** An uncommitted rollback may be lost with the leadership of the right arc. */
  private void awaitRollback(long index) {
    if (!isLed(left, leftTerm)) {
      return;
    }
    if (!isLed(right, rightTerm)) {
      left.election.leaderLost();
    } else if (right.replica.commit() < index) {
      node.world.after(STEP, () -> awaitRollback(index));
    }
  }

  private boolean allVotersCaughtUp() {
    return right.replica.configuration().voters().stream()
        .filter(voter -> !node.isSelf(voter))
        .map(leading(right)::progress)
        .allMatch(progress -> progress.filter(it -> it.knowsCommitted(prepared)).isPresent());
  }

  /** Whether the left arc still allows the merge. */
  private boolean isUnchanged() {
    return left.replica.generation() == leftGeneration && leading(left).mayPropose();
  }

  private void decide() {
    long generation = Math.max(leftGeneration, right.replica.generation()) + 2;
    Id to = right.replica.range().to();
    Entry commit =
        new Entry.CommitMerge(leftTerm, right.replica.arc, prepared, rightTerm, to, generation);
    leading(left).change(commit);
  }
}
