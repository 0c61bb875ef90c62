package io.kringle.sim.scenario;

import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.Collection;
import java.util.stream.Collectors;

/**
 * Letters in place of ids. Nodes are called a to o, and their letters say where they are: the id of
 * a begins with 10, that of b with 20, and that of o with f0. An id that is no node's is told by
 * its first two digits.
 */
final class NodeNames {
  private static final String LETTERS = "abcdefghijklmno";

  private static final int SHORT = 2;

  private NodeNames() {}

  /** The name of the node with this number, from 0 on. */
  static String name(int number) {
    if (number < 0 || number >= LETTERS.length()) {
      throw new IllegalArgumentException("a ring has 1 to " + LETTERS.length() + " nodes");
    }
    return LETTERS.substring(number, number + 1);
  }

  /**
   * The place of a node on the circle. It ends with the square of the node's number, since an arc
   * may begin halfway between two nodes, where without that a third one could be.
   */
  static Id id(String name) {
    int number = name.length() == 1 ? LETTERS.indexOf(name) : -1;
    if (number < 0) {
      throw new IllegalArgumentException("a node is called a to o, not " + name);
    }
    return place(number + 1);
  }

  private static Id place(int digit) {
    return Id.fromWords((long) digit << (Long.SIZE - Id.DIGIT_BITS), 0, digit * digit);
  }

  /** A node's letter, or the first digits of any other id. */
  static String of(Id id) {
    int digit = id.digit(0);
    boolean isNode = digit > 0 && id.equals(place(digit));
    return isNode ? name(digit - 1) : id.toString().substring(0, SHORT);
  }

  /** The letters of several nodes. */
  static String of(Collection<Peer> peers) {
    return peers.stream().map(peer -> of(peer.id())).sorted().collect(Collectors.joining(" "));
  }

  /** Where an arc begins, and where the next one does. */
  static String of(Arc arc) {
    return of(arc.from()) + "…" + of(arc.to());
  }
}
