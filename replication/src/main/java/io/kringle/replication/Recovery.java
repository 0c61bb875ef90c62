package io.kringle.replication;

import io.kringle.ring.Arc;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.stream.Stream;

/**
 * The result of an attempt to force a key range (arc) back into service after most of its replicas
 * were lost.
 *
 * @param arc the status of the local replica
 * @param lastIndex index of its last log entry; later entries of other members would be lost
 * @param lastTerm term of that entry
 * @param complete whether the replica has all records up to that entry
 * @param members the state of each member, including this node
 * @param continued the ranges of other arcs that have taken over this one or a part of it
 * @param obstacles the reasons against recovering the arc here; empty if there are none
 * @param recovered whether the arc was recovered
 */
public record Recovery(
    ArcStatus arc,
    long lastIndex,
    long lastTerm,
    boolean complete,
    List<Member> members,
    List<Arc> continued,
    List<String> obstacles,
    boolean recovered)
    implements Message {
  public Recovery {
    members = List.copyOf(members);
    continued = List.copyOf(continued);
    obstacles = List.copyOf(obstacles);
  }

  public Recovery asRecovered() {
    return new Recovery(arc, lastIndex, lastTerm, complete, members, continued, obstacles, true);
  }

  /** Returns this result, with the obstacles of an earlier replica if it has some itself. */
  public Recovery after(Recovery refused) {
    List<String> all =
        Stream.concat(refused.obstacles.stream(), obstacles.stream()).distinct().toList();
    return obstacles.isEmpty()
        ? this
        : new Recovery(arc, lastIndex, lastTerm, complete, members, continued, all, recovered);
  }

  /** A member of the arc's group, with a description of its replica. */
  public record Member(Peer peer, String state) {}
}
