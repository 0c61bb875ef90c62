package io.kringle.replication.internal.group;

import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.internal.consensus.Leadership;
import io.kringle.replication.internal.consensus.Replica;
import io.kringle.replication.messages.Entry;
import io.kringle.ring.Peer;
import java.time.Duration;

/**
 * One node leads two neighbouring arcs with the same members, and merges them: the right one stops
 * ({@link Entry.PrepareMerge}), all members get everything that it has come to, and the left one
 * decides ({@link Entry.CommitMerge}).
 *
 * <p>Invariants: only this attempt decides the merge that it has prepared, and only in the epoch of
 * the left arc in which it did. If it gives up, it either takes the right arc back itself, or has
 * the left arc go on to another epoch; by that any leader of the right arc knows that it may take
 * it back ({@link Replica#hasOutlived}).
 */
final class MergeAttempt {
  private static final Duration STEP = Duration.ofMillis(2);
  private static final long PATIENCE_NANOS = Duration.ofSeconds(1).toNanos();

  private final ReplicationContext node;
  private final RaftGroup left;
  private final RaftGroup right;
  private final long leftEpoch;
  private final long leftGeneration;
  private final long rightEpoch;
  private final long since;
  private long prepared;
  private boolean isToldCommit;
  private boolean isUnderWay = true;

  /** An attempt that has not begun, of a node that leads both. */
  MergeAttempt(ReplicationContext node, RaftGroup left, RaftGroup right) {
    this.node = node;
    this.left = left;
    this.right = right;
    leftEpoch = left.replica.epoch();
    leftGeneration = left.replica.generation();
    rightEpoch = right.replica.epoch();
    since = node.world.now();
  }

  boolean isUnderWay() {
    return isUnderWay;
  }

  void begin() {
    leading(right).change(new Entry.PrepareMerge(rightEpoch, left.replica.arc, leftEpoch));
    prepared = right.replica.log.last();
    node.world.after(STEP, this::goOn);
  }

  private static Leadership leading(RaftGroup group) {
    return group.leadership().orElseThrow();
  }

  private static boolean isLed(RaftGroup group, long epoch) {
    return group.replica.isAlive() && group.replica.isLeader() && group.replica.epoch() == epoch;
  }

  private void goOn() {
    boolean isPrepared = isLed(right, rightEpoch) && right.replica.applied() >= prepared;
    if (!isLed(left, leftEpoch)) {
      isUnderWay = false;
    } else if (!isLed(right, rightEpoch)) {
      isUnderWay = false;
      left.election.leaderLost();
    } else if (isPrepared && haveAllEverything() && isUnchanged()) {
      isUnderWay = false;
      decide();
    } else if (isPrepared && node.world.now() - since > PATIENCE_NANOS) {
      isUnderWay = false;
      leading(right).change(new Entry.RollbackMerge(rightEpoch));
      awaitRollback(right.replica.log.last());
    } else {
      if (isPrepared && !isToldCommit) {
        isToldCommit = true;
        leading(right).tellCommit();
      }
      node.world.after(STEP, this::goOn);
    }
  }

  /** A rollback that is not committed may be lost with the leadership of the right arc. */
  private void awaitRollback(long index) {
    if (!isLed(left, leftEpoch)) {
      return;
    }
    if (!isLed(right, rightEpoch)) {
      left.election.leaderLost();
    } else if (right.replica.commit() < index) {
      node.world.after(STEP, () -> awaitRollback(index));
    }
  }

  private boolean haveAllEverything() {
    for (Peer voter : right.replica.configuration().voters()) {
      boolean hasAll =
          node.isSelf(voter)
              || leading(right)
                  .progress(voter)
                  .filter(progress -> progress.knowsCommitted(prepared))
                  .isPresent();
      if (!hasAll) {
        return false;
      }
    }
    return true;
  }

  /** Whether nothing has happened to the left arc that speaks against the merge. */
  private boolean isUnchanged() {
    return left.replica.generation() == leftGeneration && leading(left).mayPropose();
  }

  private void decide() {
    leading(left)
        .change(
            new Entry.CommitMerge(
                leftEpoch,
                right.replica.arc,
                prepared,
                rightEpoch,
                right.replica.range().to(),
                Math.max(leftGeneration, right.replica.generation()) + 2));
  }
}
