package io.kringle;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nodes of a ring, as returned by {@link KringleMembers#list}.
 *
 * @param members all nodes in clockwise order, starting with the local node. Includes the nodes
 *     that did not respond but still have a place in the ring or in a replica group
 * @param reports the detailed report of each member that responded, in the same order
 * @param partial whether members may be missing, because the timeout expired, all clockwise
 *     neighbours of a node failed to respond, or the list has {@link KringleMembers#MAX_MEMBERS}
 */
public record MemberList(List<RingMember> members, List<NodeInfo> reports, boolean partial) {

  /** Copies the lists. */
  public MemberList {
    members = List.copyOf(members);
    reports = List.copyOf(reports);
  }

  /**
   * Returns the least pause between repeated listings of a ring with this many members. It limits
   * the caller to 50 requests per second, whatever the size of the ring.
   */
  public static Duration pollInterval(int members) {
    return Duration.ofMillis(20L * members);
  }

  /**
   * Returns a page of this list.
   *
   * @param after the {@link MemberPage#next} of the previous page; empty for the first page
   * @param limit 1 to {@link MemberPage#MAX_LIMIT} members
   */
  public MemberPage page(Optional<String> after, int limit) {
    return new MemberPage(this, after, limit);
  }

  /**
   * Returns the arcs that these nodes store, in clockwise order. Each arc appears once, as
   * described by its leader or, if the leader did not respond, by the member with the most advanced
   * log. The problems reported by all members are included.
   */
  public List<NodeInfo.Replica> arcs() {
    return ReplicaReports.merge(reports);
  }

  /** Returns whether a node may be taken away now, and if not, why. */
  public RingHealth health() {
    return RingDiagnosis.of(this);
  }

  /**
   * Returns the ranges of which no responding node has a replica, in clockwise order. Adjacent lost
   * arcs form one gap. If this list is {@link #partial}, an unlisted node may have a replica.
   */
  public List<IdRange> gaps() {
    return outside(arcs().stream());
  }

  /** Returns the ranges that cannot be served: the {@link #gaps} and the unavailable arcs. */
  public List<IdRange> unavailableRanges() {
    return outside(arcs().stream().filter(arc -> !arc.health().equals("unavailable")));
  }

  /**
   * Returns the sorted names of one {@linkplain NodeInfo#resources kind} in the whole ring.
   *
   * @throws KringleException with {@code UNAVAILABLE} if most replicas of a range did not respond
   *     or were not asked, so that names would be missing
   */
  public List<String> resources(String kind) {
    Set<String> responded = reports.stream().map(NodeInfo::id).collect(Collectors.toSet());
    List<IdRange> lost = outside(arcs().stream().filter(arc -> hasMajority(arc, responded)));
    if (!lost.isEmpty()) {
      String reason =
          partial
              ? "not all nodes could be asked: retry, or"
              : "the key range %s has lost most of its replicas:".formatted(lost.get(0).brief());
      throw new KringleException(
          KringleException.Kind.UNAVAILABLE,
          "cannot list all %s, because %s see 'kringle status'".formatted(kind, reason));
    }
    return reports.stream()
        .flatMap(node -> node.resources(kind).stream())
        .distinct()
        .sorted()
        .toList();
  }

  private static boolean hasMajority(NodeInfo.Replica arc, Set<String> responded) {
    long live = arc.members().stream().filter(voter -> responded.contains(voter.id())).count();
    return live > arc.members().size() / 2;
  }

  /** Arcs overlap while a replica has yet to learn of a split or a merge. */
  private static List<IdRange> outside(Stream<NodeInfo.Replica> arcs) {
    return IdRange.outside(arcs.map(arc -> new IdRange(arc.from(), arc.to())).toList());
  }
}
