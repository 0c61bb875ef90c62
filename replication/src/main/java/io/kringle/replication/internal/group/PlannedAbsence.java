package io.kringle.replication.internal.group;

import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.internal.consensus.Leadership;
import io.kringle.replication.messages.Configuration;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares a graceful, temporary stop, during which this node stays in its Raft groups. It notifies
 * the other members, transfers its leaderships, and waits until each leader confirms an up-to-date
 * majority without it.
 *
 * <p>It does not wait if the remaining voters cannot be a majority, and only briefly for a leader
 * that does not reply.
 *
 * <p>Invariant: {@code spared} holds the arcs whose leader has sent that confirmation since {@link
 * #begin}.
 */
public final class PlannedAbsence {
  private static final Logger LOG = LoggerFactory.getLogger(PlannedAbsence.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final long SILENCE_NANOS = Duration.ofSeconds(2).toNanos();

  private final ReplicationContext node;
  private final Map<Long, RaftGroup> groups;

  /** When each leader last replied that it cannot spare this node yet. */
  private final Map<Long, Long> heldBackAt = new TreeMap<>();

  private final List<Long> spared = new ArrayList<>();
  private Runnable done = () -> {};
  private long begun;
  private boolean inFlight;

  public PlannedAbsence(ReplicationContext node, Map<Long, RaftGroup> groups) {
    this.node = node;
    this.groups = groups;
  }

  /** Starts; {@code whenDone} is called once, within the stop timeout. */
  public void begin(Runnable whenDone) {
    done = whenDone;
    begun = node.world.now();
    inFlight = true;
    node.absences.add(node.self(), node.config.stop().keepPlace(), node.world.now());
    poll();
  }

  public void onReply(Peer from, MemberMessage.AwayReply noted) {
    RaftGroup group = groups.get(noted.arc());
    if (!inFlight || group == null || group.replica.leader().filter(from::equals).isEmpty()) {
      return;
    }
    if (noted.spared() && !spared.contains(noted.arc())) {
      spared.add(noted.arc());
    } else {
      heldBackAt.put(noted.arc(), node.world.now());
    }
  }

  private void poll() {
    List<RaftGroup> left = groups.values().stream().filter(this::isHeld).toList();
    boolean late = passed(begun) >= node.config.stop().within().toNanos();
    if (left.isEmpty() || late) {
      end(left);
      return;
    }
    for (RaftGroup group : left) {
      group.absenceNotices.announce(node.config.stop().keepPlace());
      group.leadership().ifPresent(Leadership::reconcile);
    }
    node.world.after(POLL_INTERVAL, this::poll);
  }

  private void end(List<RaftGroup> left) {
    inFlight = false;
    // Also to the groups that were ready early: after a slow stop their notice has expired.
    groups.values().forEach(group -> group.absenceNotices.announce(node.config.stop().keepPlace()));
    List<RaftGroup> shared =
        groups.values().stream()
            .filter(
                group -> lacksQuorum(group) && group.replica.configuration().voters().size() > 1)
            .toList();
    if (!shared.isEmpty()) {
      LOG.warn(
          "Stopping this node leaves {} arcs (key ranges) without a majority of replicas until it"
              + " or another replica is back; one of them is {}",
          shared.size(),
          shared.get(0));
    }
    if (!left.isEmpty()) {
      LOG.warn(
          "Stopping this node although {} arcs (key ranges) are not yet ready to continue without"
              + " it; one of them is {}",
          left.size(),
          left.get(0));
    }
    done.run();
  }

  /** Whether the stop must wait for this group. */
  private boolean isHeld(RaftGroup group) {
    boolean concerns =
        group.replica.isAlive()
            && !group.replica.isInstalling()
            && group.replica.configuration().votes(node.self());
    if (!concerns || lacksQuorum(group)) {
      return false;
    }
    if (group.replica.isLeader()) {
      return true;
    }
    Long heldBack = heldBackAt.get(group.replica.arc);
    boolean silent = passed(heldBack == null ? begun : heldBack) > SILENCE_NANOS;
    return !spared.contains(group.replica.arc) && !silent;
  }

  private long passed(long since) {
    return node.world.now() - since;
  }

  /** Whether the other live voters are no majority, and no learner can help. */
  private boolean lacksQuorum(RaftGroup group) {
    Configuration now = group.replica.configuration();
    return now.learners().isEmpty() && countOtherVoters(group) < now.majority();
  }

  private long countOtherVoters(RaftGroup group) {
    return group.replica.configuration().voters().stream()
        .filter(voter -> !node.isSelf(voter) && !node.isGone(voter) && !node.isDeparting(voter))
        .count();
  }

  /**
   * Whether a complete group of one or two would lack a majority without this node. Such a group
   * needs a membership change to continue.
   */
  public boolean isTooFew() {
    return !node.ring.leafSet().peers().isEmpty()
        && groups.values().stream()
            .filter(group -> group.replica.configuration().votes(node.self()))
            .anyMatch(group -> lacksQuorum(group) && isComplete(group));
  }

  private boolean isComplete(RaftGroup group) {
    return countOtherVoters(group) == group.replica.configuration().voters().size() - 1;
  }
}
