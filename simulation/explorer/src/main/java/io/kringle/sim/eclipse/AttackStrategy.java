package io.kringle.sim.eclipse;

import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Locale;

/**
 * What a hostile node does with the lookups of others, and what it says to those that search for an
 * owner. Whatever it does, it acknowledges each lookup, so that none is sent another way.
 */
public enum AttackStrategy {
  /** It drops lookups, and does not answer. */
  DROP {
    @Override
    List<Peer> named(Id key, ColludingNodes colluders) {
      return List.of();
    }
  },

  /**
   * It pretends to be near every node, so that it becomes an entry of all tables. It passes lookups
   * to the accomplice nearest to the key, and names accomplices alone.
   */
  MISROUTE {
    @Override
    List<Peer> named(Id key, ColludingNodes colluders) {
      return colluders.nearest(key, NAMED);
    }
  },

  /** The same, but it names honest nodes too: all except those nearer than the accomplice. */
  HIDE {
    @Override
    List<Peer> named(Id key, ColludingNodes colluders) {
      return colluders.nearestWithoutOwner(key, NAMED);
    }
  },

  /** The same, but it names the nearest honest nodes at addresses where none of them listens. */
  INVENT {
    @Override
    List<Peer> named(Id key, ColludingNodes colluders) {
      return colluders.nearestAtFalseAddresses(key, NAMED);
    }
  },

  /** Each hostile node does one of these. */
  MIXED {
    @Override
    List<Peer> named(Id key, ColludingNodes colluders) {
      throw new IllegalStateException("each node has a conduct of its own");
    }
  };

  /** As many as a leaf set has. */
  private static final int NAMED = 16;

  /** What a node answers that is asked for the nearest to a key; nothing: it does not answer. */
  abstract List<Peer> named(Id key, ColludingNodes colluders);

  /** What the hostile node of this number does. */
  AttackStrategy of(int number) {
    List<AttackStrategy> all = List.of(DROP, MISROUTE, HIDE, INVENT);
    return this == MIXED ? all.get(number % all.size()) : this;
  }

  /** As one writes it on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
