package io.kringle.replication;

import io.kringle.ring.Arc;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;

/**
 * A key range (arc) that has no established leader with a majority, as one replica sees it. Its
 * records can be neither read nor written.
 *
 * @param number identifies the arc
 * @param arc the range of ids
 * @param duration how long the arc has been unavailable
 * @param members the voters
 * @param isStranded whether the reporting replica cannot lead, because it lacks records, or because
 *     old copies of disks have resumed the arc without it
 */
public record UnavailableArc(
    long number, Arc arc, Duration duration, List<Member> members, boolean isStranded) {
  /**
   * The normal upper bound of a failover: 2.4 s to detect the failure, up to 0.4 s until a member
   * campaigns, and the votes. Only longer outages need an operator's attention.
   */
  public static final Duration MAX_ELECTION_TIME = Duration.ofSeconds(5);

  /** The state of a {@linkplain Member#isBarred barred} member, for health reports. */
  public static final String BARRED =
      "cannot vote in leader elections because its disk has lost writes or is an old copy";

  public UnavailableArc {
    members = List.copyOf(members);
  }

  /** Whether the outage has lasted longer than a normal failover. */
  public boolean isOverdue() {
    return duration.compareTo(MAX_ELECTION_TIME) > 0;
  }

  /**
   * Whether a barred member keeps the arc from having a majority. No election is safe then: only
   * that member and the missing ones may have had the latest writes. An arc is blocked too if no
   * other member leads a stranded replica.
   */
  public boolean isBlocked() {
    long voting = members.stream().filter(each -> each.isReachable() && !each.isBarred()).count();
    // Of the others, one may lack its replica, or have only a part of it.
    boolean isBarred =
        (voting <= members.size() / 2 || isOverdue())
            && members.stream().anyMatch(Member::isBarred);
    return isBarred || (isStranded && isOverdue());
  }

  /**
   * Returns the way out for all arcs that are {@linkplain #isBlocked blocked}, for health reports.
   */
  public static String remedy() {
    return "restart the nodes that hold the missing replicas; if their data is permanently lost,"
        + " run 'kringle arc recover --all'";
  }

  /**
   * A voter of the arc.
   *
   * @param isReachable whether this node considers it alive and reachable
   * @param isBarred whether it may not vote, because its disk has lost writes
   */
  public record Member(Peer peer, boolean isReachable, boolean isBarred) {}
}
