package io.kringle.ring;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How many leaves one network may have, so that a crowd from one network cannot take the place of
 * all others around a node.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>The nearest peer on each side is a leaf, whatever its network. So the limit never changes
 *       which keys a node owns, and neighbours agree on the border between them.
 *   <li>Where no network has more nodes than it may among the nearest, these are the leaves, as
 *       without a limit.
 *   <li>It is the nearest of a network that are leaves, in whatever order they came; so nodes that
 *       know the same peers choose the same, also after they were started again.
 * </ol>
 *
 * @param max at least 2, for the two sides
 */
record LeafLimit(int max) {

  /** Checks the range. */
  LeafLimit {
    Ranges.within("leaves of one network", max, 2, SubnetCounter.ANY_NUMBER);
  }

  /** Those of the nearest peers that are too many of their network. */
  List<Peer> surplus(LeafSet nearest) {
    if (max == SubnetCounter.ANY_NUMBER) {
      return List.of();
    }
    SubnetCounter tally = new SubnetCounter(max);
    List<Peer> neighbours =
        Stream.of(nearest.successor(), nearest.predecessor()).distinct().toList();
    neighbours.forEach(tally::add);
    return nearest.peers().stream()
        .filter(peer -> !neighbours.contains(peer))
        .sorted(Comparator.comparing(peer -> nearest.self().id().distanceTo(peer.id())))
        .filter(peer -> !tally.add(peer))
        .toList();
  }

  /** Whether there may be nodes between these leaves that are none. */
  boolean isReached(LeafSet leaves) {
    SubnetCounter tally = new SubnetCounter(max);
    leaves.peers().forEach(tally::add);
    return tally.isAnyFull();
  }

  /** The network of a newcomer, if a node and its leaves have as many others of it as they may. */
  Optional<Subnet> without(LeafSet leaves, Peer newcomer) {
    SubnetCounter tally = new SubnetCounter(max);
    Stream.concat(Stream.of(leaves.self()), leaves.peers().stream())
        .filter(peer -> !peer.id().equals(newcomer.id()))
        .forEach(tally::add);
    return tally.add(newcomer) ? Optional.empty() : Subnet.of(newcomer.endpoint());
  }
}
