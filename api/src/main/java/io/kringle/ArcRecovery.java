package io.kringle;

import java.util.List;

/**
 * The answer to {@link Kringle#recover}: the state of an arc that may have lost its majority, and
 * whether the replica of this node was recovered.
 *
 * @param arc the arc, as the replica of this node knows it
 * @param lastIndex the index of the last entry in the replica's log. A recovery loses all later
 *     entries
 * @param lastTerm the term of that entry
 * @param caughtUp whether the replica has all records up to that entry
 * @param members the state of each member, this node included
 * @param obstacles why the replica must not be recovered, one line each; empty if it can be
 * @param recovered whether the replica was recovered
 */
public record ArcRecovery(
    NodeInfo.Replica arc,
    long lastIndex,
    long lastTerm,
    boolean caughtUp,
    List<Member> members,
    List<String> obstacles,
    boolean recovered) {
  /** Copies the lists. */
  public ArcRecovery {
    members = List.copyOf(members);
    obstacles = List.copyOf(obstacles);
  }

  /**
   * A member of the replica group.
   *
   * @param node the member
   * @param state what is known of its replica, in words
   */
  public record Member(NodeInfo.Member node, String state) {}
}
