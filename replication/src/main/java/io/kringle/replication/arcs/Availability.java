package io.kringle.replication.arcs;

import io.kringle.replication.Integrity;
import io.kringle.replication.UnavailableArc;
import io.kringle.replication.context.MemberLiveness;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tracks how long a key range (arc) has had no established Raft leader with a majority. An idle arc
 * has no heartbeats, so this relies on the ring ({@link MemberLiveness}), and periodically probes
 * the members that the ring does not monitor.
 *
 * <p>It only observes: nothing in the protocol depends on it.
 */
public final class Availability {
  /** The probe timeout for a group member that is not a ring neighbour. */
  private static final Duration SILENCE = Duration.ofSeconds(15);

  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(5);

  /** A voter in doubt campaigns or replies more often than this. */
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(10);

  private final RaftGroup group;
  private final Replica replica;
  private final ReplicationContext node;

  /** When each voter has last reported that it is not intact. */
  private final Map<Id, Long> doubtedAt = new TreeMap<>();

  private boolean unavailable = true;
  private long since;
  private long probedAt;

  private boolean reported;

  /** Whether another lineage has continued the arc during this outage. */
  private boolean isRivalled;

  Availability(RaftGroup group) {
    this.group = group;
    this.replica = group.replica;
    this.node = replica.node;
    this.since = node.world.now();
    this.probedAt = since;
  }

  public void check() {
    boolean served = isServed();
    if (!served && !unavailable) {
      since = node.world.now();
    }
    if (served && reported) {
      reported = false;
      node.world.report(replica.event("arc-available").with("after", seconds()));
    }
    unavailable = !served;
    isRivalled &= unavailable;
    if (isOverdue() && !reported && !replica.isBroken()) {
      reported = true;
      List<Peer> there =
          replica.configuration().voters().stream().filter(this::isReachable).toList();
      node.world.report(
          replica
              .event("arc-unavailable")
              .with("for", seconds())
              .with("members", replica.configuration().voters())
              .with("reached", there));
    }
  }

  /** Notes that old copies have resumed the arc. Their nodes answer, but will never vote here. */
  public void rivalled() {
    isRivalled = true;
  }

  private Duration duration() {
    return Duration.ofNanos(node.world.now() - since);
  }

  private String seconds() {
    return duration().toSeconds() + "s";
  }

  /** Probes the members whose failure nothing else would reveal. */
  public void probe() {
    if (node.world.now() - probedAt < PROBE_INTERVAL.toNanos()) {
      return;
    }
    probedAt = node.world.now();
    Optional<Leadership> lead = group.leadership();
    if (lead.isPresent()) {
      replica.configuration().voters().stream()
          .filter(voter -> !node.liveness.isWatched(voter) && node.liveness.isReachable(voter))
          .forEach(lead.get()::probe);
    } else if (replica.leader().filter(leader -> !node.liveness.isWatched(leader)).isPresent()) {
      group.election.pingLeader();
    }
  }

  /** Returns the outage, if any. A broken replica reports none, as it knows nothing. */
  public Optional<UnavailableArc> report() {
    check();
    if (!unavailable || replica.isBroken()) {
      return Optional.empty();
    }
    List<UnavailableArc.Member> members =
        replica.configuration().voters().stream()
            .map(voter -> new UnavailableArc.Member(voter, isReachable(voter), isBarred(voter)))
            .toList();
    return Optional.of(
        new UnavailableArc(
            replica.arc,
            replica.range(),
            duration(),
            members,
            !replica.hasAllRecords() || isRivalled));
  }

  boolean isServed() {
    return isLed() && countReachable() >= replica.configuration().majority();
  }

  /**
   * Whether a leader has committed an entry of its own term, and so can serve. A replica that is
   * installing a snapshot has no entries that could show that.
   */
  boolean isLed() {
    Optional<Leadership> lead = group.leadership();
    if (lead.isPresent()) {
      return lead.get().isSettled();
    }
    return replica.leader().filter(this::isReachable).isPresent()
        && (replica.isInstalling() || replica.log.termAt(replica.commit()) == replica.term());
  }

  /** Counts the voters that are reachable and may vote. */
  long countReachable() {
    return replica.configuration().voters().stream()
        .filter(voter -> isReachable(voter) && !isBarred(voter))
        .count();
  }

  /** Notes the integrity that a member has reported with a promise. */
  public void heard(Peer from, Integrity integrity) {
    if (integrity != Integrity.INTACT && replica.configuration().votes(from)) {
      doubtedAt.keySet().removeIf(id -> replica.configuration().find(id).isEmpty());
      doubtedAt.put(from.id(), node.world.now());
    } else if (!doubtedAt.isEmpty()) {
      doubtedAt.remove(from.id());
    }
  }

  /**
   * Whether the arc must do without a voter that has lost writes. A pair needs one intact voter,
   * and has none that votes if it stays leaderless.
   */
  boolean isBarred(Peer voter) {
    Configuration now = replica.configuration();
    return isDoubted(voter)
        && (now.intactQuorum() == now.majority()
            || now.voters().stream().allMatch(this::isDoubted)
            || (replica.leader().isEmpty() && isOverdue()));
  }

  private boolean isOverdue() {
    return unavailable && duration().compareTo(UnavailableArc.MAX_ELECTION_TIME) > 0;
  }

  /** A follower hears nothing of other followers, so what it heard in an election is outdated. */
  private boolean isDoubted(Peer voter) {
    if (node.isSelf(voter)) {
      return replica.integrity() != Integrity.INTACT;
    }
    Long reported = doubtedAt.get(voter.id());
    return reported != null
        && node.world.now() - reported < REPORT_TIMEOUT.toNanos()
        && (replica.isLeader() || replica.leader().isEmpty());
  }

  /** Whether a member is reachable. If the ring does not monitor it, the leader knows best. */
  boolean isReachable(Peer member) {
    if (node.liveness.isWatched(member)) {
      return true;
    }
    long now = node.world.now();
    return node.liveness.isReachable(member)
        && group
            .leadership()
            .flatMap(lead -> lead.progress(member))
            .filter(progress -> now - progress.heardAt() > SILENCE.toNanos())
            .isEmpty();
  }
}
