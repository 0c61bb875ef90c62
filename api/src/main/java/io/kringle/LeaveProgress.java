package io.kringle;

import java.util.List;

/**
 * The progress of a node that leaves its ring for good.
 *
 * @param state the state
 * @param initialArcs how many arcs the node kept when it began to leave; 0 if it has not begun
 * @param arcs how many arcs it still keeps
 * @param leading how many of these it leads
 * @param obstacles what spoke against leaving when the node began, one line each
 * @param detail why the node stays, in words; empty unless the state is {@link State#STAYS}
 */
public record LeaveProgress(
    State state, int initialArcs, int arcs, int leading, List<String> obstacles, String detail) {

  /** The states of a node that may leave. */
  public enum State {
    /** The node was not asked to leave. */
    NOT_LEAVING,
    /** Other nodes copy the records of this node, and take over the arcs that it leads. */
    DRAINING,
    /** The node has left the ring, and stops. */
    LEFT,
    /** The node was asked to leave, but stays: time was over, or leaving was cancelled. */
    STAYS
  }

  /** Copies the list. */
  public LeaveProgress {
    obstacles = List.copyOf(obstacles);
  }
}
