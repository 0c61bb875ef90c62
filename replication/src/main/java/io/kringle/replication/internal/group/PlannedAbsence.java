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
 * How this node goes away for a while and keeps its place in its groups: it tells the other members
 * so, hands over what it leads, and waits until the leader of each arc has said that most of the
 * voters are up to date without it.
 *
 * <p>It does not wait where that cannot come true: where so many voters are missing already that
 * the rest is no majority. Nor for long where the leader does not answer, which may be of a version
 * that knows nothing of this.
 *
 * <p>Invariant: {@code spared} are arcs of which a leader has said since {@link #begin} that the
 * others do without this node.
 */
public final class PlannedAbsence {
  private static final Logger LOG = LoggerFactory.getLogger(PlannedAbsence.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final long SILENCE_NANOS = Duration.ofSeconds(2).toNanos();

  private final ReplicationContext node;
  private final Map<Long, RaftGroup> groups;

  /** When a leader last said that the others do not do without this node yet. */
  private final Map<Long, Long> heldBackAt = new TreeMap<>();

  private final List<Long> spared = new ArrayList<>();
  private Runnable done = () -> {};
  private long begun;
  private boolean inFlight;

  public PlannedAbsence(ReplicationContext node, Map<Long, RaftGroup> groups) {
    this.node = node;
    this.groups = groups;
  }

  /** Begins; {@code whenDone} is called once, within the time that is allowed for it. */
  public void begin(Runnable whenDone) {
    done = whenDone;
    begun = node.world.now();
    inFlight = true;
    node.absences.add(node.self(), node.config.stop().keepPlace(), node.world.now());
    poll();
  }

  /** What the leader of an arc says to it. */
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
    // Also to the groups that were ready at once: after a slow stop they take that word for void.
    groups.values().forEach(group -> group.absenceNotices.announce(node.config.stop().keepPlace()));
    List<RaftGroup> shared =
        groups.values().stream()
            .filter(
                group -> lacksQuorum(group) && group.replica.configuration().voters().size() > 1)
            .toList();
    if (!shared.isEmpty()) {
      LOG.warn(
          "{} of the arcs kept here have no majority until this node or another member is back: {}",
          shared.size(),
          shared.get(0));
    }
    if (!left.isEmpty()) {
      LOG.warn(
          "{} of the arcs kept here were not ready to do without this node: {}",
          left.size(),
          left.get(0));
    }
    done.run();
  }

  /** Whether there is something to wait for. */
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

  /** Whether the others that are there are no majority, and no learner comes to their help. */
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
   * Whether the others would be no majority though each of them is there: in groups of one or two.
   * Then it takes another configuration for them to go on, without this node.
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
