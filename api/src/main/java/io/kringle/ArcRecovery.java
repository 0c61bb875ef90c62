package io.kringle;

import java.util.List;

/**
 * The result of an attempt to restore a key range that may have lost most of its replicas. {@link
 * Kringle#recover} returns the state of the arc, and whether the local replica was recovered.
 *
 * @param arc the arc, as the local replica knows it
 * @param lastIndex the index of the last entry in the replica's log. A recovery loses all later
 *     entries
 * @param lastTerm the term of that entry
 * @param caughtUp whether the replica has all records up to that entry
 * @param members the state of each member, including this node
 * @param continued the ranges of other arcs that have taken over this one or a part of it; usually
 *     empty. A recovery sets the replica's data of these ranges aside, and recovers only the rest
 * @param obstacles the reasons why the replica must not be recovered, one line each; empty if
 *     recovery is possible
 * @param recovered whether the replica was recovered
 */
public record ArcRecovery(
    NodeInfo.Replica arc,
    long lastIndex,
    long lastTerm,
    boolean caughtUp,
    List<Member> members,
    List<IdRange> continued,
    List<String> obstacles,
    boolean recovered) {
  /** Copies the lists. */
  public ArcRecovery {
    members = List.copyOf(members);
    continued = List.copyOf(continued);
    obstacles = List.copyOf(obstacles);
  }

  /**
   * A member of the replica group.
   *
   * @param node the member
   * @param state a human-readable description of the member's replica
   */
  public record Member(NodeInfo.Member node, String state) {}
}
