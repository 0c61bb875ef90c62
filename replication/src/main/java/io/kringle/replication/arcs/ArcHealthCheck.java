package io.kringle.replication.arcs;

import io.kringle.replication.ArcHealth;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.UnavailableArc;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.MemberProgress;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.placement.Zones;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Computes the health and status of a key range's Raft group, from this node's point of view. */
public final class ArcHealthCheck {
  /** A smaller lag, in entries, is not reported. */
  private static final long NOTABLE_LAG = 1_000;

  private final RaftGroup group;
  private final ReplicationContext node;
  private final Configuration now;
  private final List<String> problems = new ArrayList<>();
  private boolean isServed = true;

  private ArcHealthCheck(RaftGroup group) {
    this.group = group;
    this.node = group.replica.node;
    this.now = group.replica.configuration();
  }

  public static ArcHealth of(RaftGroup group) {
    ArcHealthCheck check = new ArcHealthCheck(group);
    check.checkLocalReplica();
    check.checkMembers();
    group.leadership().ifPresent(check::checkProgress);
    return check.verdict();
  }

  /** Returns the lag of each member; empty except at the leader. */
  private static List<ArcStatus.Lag> lags(RaftGroup group) {
    long last = group.replica.log.last();
    return group.replica.configuration().members().stream()
        .flatMap(peer -> group.leadership().flatMap(lead -> lead.progress(peer)).stream())
        .map(progress -> new ArcStatus.Lag(progress.peer().id(), last - progress.match()))
        .toList();
  }

  public static ArcStatus status(RaftGroup group) {
    return status(group, group.tally.of(group.replica.range()));
  }

  /** Returns the status with a given number of records. */
  public static ArcStatus status(RaftGroup group, long records) {
    Replica replica = group.replica;
    Configuration newest = replica.configuration();
    return new ArcStatus(
        replica.arc,
        replica.range(),
        replica.term(),
        replica.leader().map(Peer::id),
        newest.voters().stream().map(replica.node::current).toList(),
        newest.learners().stream().map(replica.node::current).toList(),
        records,
        replica.applied(),
        lags(group),
        of(group),
        replica.configurations.applied().generation(),
        replica.epochs());
  }

  /**
   * Returns the zones whose loss would leave an arc without a majority, if this node leads it. It
   * omits what an operator has chosen or cannot change: a ring in a single zone, a group too small
   * to lose any one node, and a group whose members are changing.
   */
  static List<String> criticalZones(RaftGroup group) {
    RingView ring = group.replica.node.ring;
    Configuration now = group.replica.configuration();
    if (!group.replica.isLeader()
        || now.members().size() > group.replica.node.config.replicas()
        || Zones.countNear(ring) == 1) {
      return List.of();
    }
    List<String> zones = now.voters().stream().map(ring::zoneOf).toList();
    int tolerated = Math.max(1, zones.size() - now.majority());
    return zones.stream()
        .distinct()
        .filter(zone -> Collections.frequency(zones, zone) > tolerated)
        .toList();
  }

  private ArcHealth verdict() {
    if (!isServed) {
      return new ArcHealth(ArcHealth.State.UNAVAILABLE, problems);
    }
    return problems.isEmpty() ? ArcHealth.OK : new ArcHealth(ArcHealth.State.DEGRADED, problems);
  }

  private void checkLocalReplica() {
    Id self = node.self().id();
    if (group.replica.isBroken()) {
      problems.add("the disk of " + self.brief() + " has failed");
    } else if (group.replica.isInstalling()) {
      problems.add(self.brief() + " is catching up");
    } else if (group.replica.isRepairing()) {
      problems.add(self.brief() + " is repairing corrupt records");
    }
    if (node.spaceLevel() != SpaceLevel.OK) {
      problems.add(self.brief() + " is out of space");
    }
    if (group.replica.marks().isClosed()) {
      isServed = false;
      problems.add(ArcMarks.WHY_CLOSED);
    }
  }

  private void checkMembers() {
    Availability availability = group.availability;
    for (Peer voter : now.voters()) {
      if (node.hasLostDisk(voter)) {
        problems.add(voter.id().brief() + " has lost its disk");
      } else if (node.isAwaited(voter)) {
        problems.add(voter.id().brief() + " is stopped and expected to restart");
      } else if (!availability.isReachable(voter)) {
        problems.add(voter.id().brief() + " is dead");
      } else if (availability.isBarred(voter)) {
        problems.add(voter.id().brief() + " " + UnavailableArc.BARRED);
      }
    }
    long live = availability.countReachable();
    if (live < now.majority()) {
      isServed = false;
      problems.add(
          "no majority: only %d of the %d replicas are alive".formatted(live, now.voters().size()));
      if (now.voters().stream().anyMatch(availability::isBarred)) {
        problems.add(UnavailableArc.remedy());
      }
    } else if (!availability.isLed()) {
      isServed = group.replica.isBroken();
      problems.add(node.self().id().brief() + " knows of no active leader");
    }
  }

  private void checkProgress(Leadership lead) {
    int wanted = Math.min(node.config.replicas(), node.ring.leafSet().peers().size() + 1);
    if (now.voters().size() < wanted) {
      problems.add("under-replicated: %d of %d members".formatted(now.voters().size(), wanted));
    }
    for (Peer peer : now.members()) {
      lead.progress(peer).ifPresent(progress -> checkMember(peer, progress));
    }
  }

  private void checkMember(Peer peer, MemberProgress progress) {
    long lag = group.replica.log.last() - progress.match();
    if (progress.isInstallingSnapshot() || now.learns(peer)) {
      String detail = progress.snapshotProgress().map(text -> " (" + text + ")").orElse("");
      problems.add(peer.id().brief() + " is catching up" + detail);
    } else if (lag >= NOTABLE_LAG && !node.isGone(peer)) {
      problems.add(
          "%s is %d entries behind the leader's Raft log".formatted(peer.id().brief(), lag));
    }
    if (!progress.hasSpace()) {
      problems.add(peer.id().brief() + " is out of space");
    }
  }
}
