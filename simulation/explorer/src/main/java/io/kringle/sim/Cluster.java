package io.kringle.sim;

import java.util.Comparator;
import java.util.List;

/**
 * The machines of a simulated ring, as the code that injects random faults sees them.
 *
 * <p>The faults always leave the ring able to recover. The first few members, the founders, are the
 * seeds of all nodes. They keep their addresses, and run again when the faults end. At least one
 * founder always has a disk that records the ring, because a ring that loses every disk is gone.
 * Nothing else is guaranteed: all nodes may be down at the same time, any group may have forgotten
 * the others, and a founder may return with a new id.
 *
 * @param <M> the type of the machines
 */
public interface Cluster<M extends Machine> {
  /** The maximum number of founders. */
  int MAX_FOUNDERS = 3;

  /** Returns the machines of the members, running or not, oldest first. */
  List<M> members();

  /** Returns the machines of the clients, running or not, oldest first. */
  List<M> clients();

  /** Starts a member on a new machine, unless the ring has its maximum size. */
  void grow();

  /** Returns whether a member is a seed of the others. */
  boolean isFounder(M member);

  /** Returns whether all guarantees still hold if this member loses its disk now. */
  boolean mayLoseDisk(M member);

  /** Returns the members whose processes run. */
  default List<M> up() {
    return members().stream().filter(Machine::isUp).toList();
  }

  /** Returns the members whose processes run, ordered by id. */
  default List<M> upInOrder() {
    return up().stream().sorted(Comparator.comparing(up -> up.self().id())).toList();
  }

  /** Returns the members that are in the ring. */
  default List<M> active() {
    return members().stream().filter(Machine::isActive).toList();
  }

  /** Returns the members that are in the ring, and are not paused. */
  default List<M> awake() {
    return active().stream().filter(Machine::isAwake).toList();
  }
}
