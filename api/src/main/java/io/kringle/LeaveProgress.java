package io.kringle;

import java.util.List;

/**
 * The progress of a node that is permanently leaving its ring.
 *
 * @param state the current state
 * @param initialArcs the number of arcs that the node stored when it started to leave; 0 if it has
 *     not started
 * @param arcs the number of arcs that the node still stores
 * @param leading the number of those arcs that the node leads
 * @param obstacles the reasons against leaving that were found at the start, one line each
 * @param detail the reason why the node stays; empty unless the state is {@link State#STAYS}
 */
public record LeaveProgress(
    State state, int initialArcs, int arcs, int leading, List<String> obstacles, String detail) {

  /** The state of the leave operation. */
  public enum State {
    /** The node has not been asked to leave. */
    NOT_LEAVING,
    /** Other nodes are copying this node's records and taking over the leadership of its arcs. */
    DRAINING,
    /** The node has left the ring and is stopping. */
    LEFT,
    /** The operation timed out or was cancelled, and the node stays in the ring. */
    STAYS
  }

  /** Copies the list. */
  public LeaveProgress {
    obstacles = List.copyOf(obstacles);
  }
}
