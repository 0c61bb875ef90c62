package io.kringle.replication;

import io.kringle.ring.Peer;
import java.util.List;

/**
 * What was found about an arc that may have lost its majority for good, and whether this node's
 * replica has gone on without the others.
 *
 * @param arc as this node's replica knew it
 * @param lastIndex of the last entry in its log; what others have beyond it would be lost
 * @param lastTerm of that entry
 * @param complete whether it has all records up to there
 * @param members what they say, this node included
 * @param obstacles why it must not be recovered here; empty if nothing is in the way
 * @param recovered whether it was
 */
public record Recovery(
    ArcStatus arc,
    long lastIndex,
    long lastTerm,
    boolean complete,
    List<Member> members,
    List<String> obstacles,
    boolean recovered) {
  /** Copies the lists. */
  public Recovery {
    members = List.copyOf(members);
    obstacles = List.copyOf(obstacles);
  }

  public Recovery asRecovered() {
    return new Recovery(arc, lastIndex, lastTerm, complete, members, obstacles, true);
  }

  /**
   * A member of the arc's group.
   *
   * @param peer the node
   * @param state what is known of its replica, in words
   */
  public record Member(Peer peer, String state) {}
}
