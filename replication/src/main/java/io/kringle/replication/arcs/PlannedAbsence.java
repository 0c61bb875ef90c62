package io.kringle.replication.arcs;

import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.raft.Leadership;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Prepares a graceful, temporary stop, during which this node stays in its Raft groups. It notifies
 * the other members, transfers its leaderships, and waits until each leader confirms an up-to-date
 * majority without it.
 *
 * <p>If the remaining voters are no majority, it waits until a spare node has become a voter. It
 * does not wait if there is none, and only briefly for a leader that does not reply.
 *
 * <p>Invariant: {@code spared} holds the arcs whose leader has sent that confirmation since {@link
 * #begin}.
 */
public final class PlannedAbsence {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final long SILENCE_NANOS = Duration.ofSeconds(2).toNanos();

  private final ReplicationContext node;
  private final Map<Long, RaftGroup> groups;

  /** When each leader last replied that it cannot spare this node yet. */
  private final Map<Long, Long> heldBackAt = new TreeMap<>();

  private final List<Long> spared = new ArrayList<>();
  private List<Long> timedOut = List.of();
  private Runnable done = () -> {};
  private long begun;
  private long announcedAt;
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
    for (RaftGroup group : groups.values()) {
      if (node.isLosingMajority(group.replica.configuration())) {
        // An earlier confirmation counted on a voter that has begun to stop since.
        spared.remove(Long.valueOf(group.replica.arc));
        heldBackAt.put(group.replica.arc, node.world.now());
      }
    }
    List<RaftGroup> left = groups.values().stream().filter(this::isHeld).toList();
    boolean late = passed(begun) >= node.config.stop().within().toNanos();
    if (left.isEmpty() || late) {
      inFlight = false;
      timedOut = left.stream().map(group -> group.replica.arc).toList();
      announce();
      done.run();
      return;
    }
    announce();
    left.forEach(group -> group.leadership().ifPresent(Leadership::reconcile));
    node.world.after(POLL_INTERVAL, this::poll);
  }

  /** Whether the stop has run out of time before this group could do without the node. */
  public boolean hasTimedOutIn(RaftGroup group) {
    return timedOut.contains(group.replica.arc);
  }

  /** Repeats the notice of an absence that has begun, before the other nodes discard it. */
  public void renew() {
    if (node.absences.contains(node.self())
        && passed(announcedAt) > node.config.stop().within().toNanos() / 2) {
      announce();
    }
  }

  /** Notifies all members, and the other leaves, which would take this node for a spare one. */
  private void announce() {
    announcedAt = node.world.now();
    Duration keepPlace = node.config.stop().keepPlace();
    groups.values().forEach(group -> group.absenceNotices.announce(keepPlace));
    node.sendToOtherLeaves(
        new MemberMessage.Away(MemberMessage.NO_ARC, 0, 0, node.self(), keepPlace.toMillis()));
  }

  /** Whether the stop must wait for this group. */
  private boolean isHeld(RaftGroup group) {
    boolean concerns =
        group.replica.isAlive()
            && !group.replica.isInstalling()
            && group.replica.configuration().votes(node.self());
    if (!concerns) {
      return false;
    }
    Configuration now = group.replica.configuration();
    if (node.isLosingMajority(now)) {
      return node.hasMajority(now) && canGainMajority(now);
    }
    if (group.replica.isLeader()) {
      return true;
    }
    Long heldBack = heldBackAt.get(group.replica.arc);
    boolean silent = passed(heldBack == null ? begun : heldBack) > SILENCE_NANOS;
    return !spared.contains(group.replica.arc) && !silent;
  }

  /** Whether the leader can add a voter that stays, or remove a surplus one that does not. */
  private boolean canGainMajority(Configuration now) {
    return node.ring.leafSet().peers().stream()
        .anyMatch(leaf ->
            node.stays(leaf) && (!now.votes(leaf) || now.voters().size() > node.config.replicas()));
  }

  private long passed(long since) {
    return node.world.now() - since;
  }

  /**
   * Whether a complete group of one or two would lack a majority without this node. Such a group
   * needs a membership change to continue.
   */
  public boolean isTooFew() {
    return !node.ring.leafSet().peers().isEmpty()
        && groups.values().stream()
            .map(group -> group.replica.configuration())
            .anyMatch(this::isTooFew);
  }

  /** Whether all other voters stay but are no majority, and no learner can help. */
  private boolean isTooFew(Configuration now) {
    long others = node.countOthersStaying(now);
    return now.votes(node.self())
        && now.learners().isEmpty()
        && others < now.majority()
        && others == now.voters().size() - 1;
  }
}
