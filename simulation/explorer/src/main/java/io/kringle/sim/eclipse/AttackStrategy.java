package io.kringle.sim.eclipse;

import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Locale;

/**
 * The ways in which a simulated hostile node sabotages the search for a key's owner. The node
 * always acknowledges a lookup, so that the sender does not try another route.
 */
public enum AttackStrategy {
  /** Drops lookups, and does not respond. */
  DROP,

  /**
   * Claims to be near every node, to get into all routing tables. Forwards lookups to the colluder
   * nearest to the key, and names only colluders.
   */
  MISROUTE,

  /** Like {@link #MISROUTE}, but also names the honest nodes that are farther than the colluder. */
  HIDE,

  /** Like {@link #MISROUTE}, but names the nearest honest nodes at false addresses. */
  INVENT,

  /** Each hostile node uses one of the other strategies. */
  MIXED;

  /** The size of a leaf set. */
  static final int NAMED = 16;

  /** Returns the response to a search for the nodes nearest to a key; empty for no response. */
  List<Peer> named(Id key, ColludingNodes colluders) {
    return switch (this) {
      case DROP -> List.of();
      case MISROUTE -> colluders.nearest(key, NAMED);
      case HIDE -> colluders.nearestWithoutOwner(key, NAMED);
      case INVENT -> colluders.nearestAtFalseAddresses(key, NAMED);
      case MIXED ->
          throw new IllegalStateException(
              "the attack MIXED cannot be run directly: each hostile node must first be given one"
                  + " specific attack");
    };
  }

  /** Returns the strategy of the hostile node with this index. */
  AttackStrategy of(int number) {
    List<AttackStrategy> all = List.of(DROP, MISROUTE, HIDE, INVENT);
    return this == MIXED ? all.get(number % all.size()) : this;
  }

  /** Returns the name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
