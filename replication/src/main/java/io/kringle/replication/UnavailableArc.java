package io.kringle.replication;

import io.kringle.ring.Arc;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;

/**
 * An arc that has no settled leader with a majority at the moment, as far as one of its replicas
 * can tell: nothing in it can be read or written.
 *
 * @param number the arc's name
 * @param arc the range
 * @param duration for how long that has been so; not negative
 * @param members the voters, and whether each is there
 */
public record UnavailableArc(long number, Arc arc, Duration duration, List<Member> members) {
  /**
   * How long a change of leaders takes at the most, as a rule: 2.4 s until the ring has found the
   * old one dead, up to 0.4 s until a member stands, and the votes. Only what lasts longer is worth
   * a person's time.
   */
  public static final Duration MAX_ELECTION_TIME = Duration.ofSeconds(5);

  /** The state of a {@linkplain Member#isBarred barred} member, for health reports. */
  public static final String BARRED = "may not vote, as its disk is an old copy or has lost writes";

  /** Copies the list. */
  public UnavailableArc {
    members = List.copyOf(members);
  }

  /** Whether it has lasted longer than an election takes. */
  public boolean isOverdue() {
    return duration.compareTo(MAX_ELECTION_TIME) > 0;
  }

  /**
   * Whether a barred member keeps the arc from having a majority. No election is safe then: only
   * that member and the missing ones may have had the latest writes.
   */
  public boolean isBlocked() {
    long voting = members.stream().filter(each -> each.isReachable() && !each.isBarred()).count();
    return voting <= members.size() / 2 && members.stream().anyMatch(Member::isBarred);
  }

  /** Returns the way out for an arc that {@link #isBlocked}, for health reports. */
  public static String remedy(long arc) {
    return "start the missing members, or if they are gone for good, run 'kringle arc recover %016x'"
        .formatted(arc);
  }

  /**
   * A member that votes.
   *
   * @param peer the node
   * @param isReachable whether it lives and is reached, as far as this node can tell
   * @param isBarred whether it may not vote, because its disk has lost something
   */
  public record Member(Peer peer, boolean isReachable, boolean isBarred) {}
}
