package io.kringle.ring;

import io.kringle.common.Ranges;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Limits how many of a node's ring neighbours (leaves) may be in one subnet, so that one party
 * cannot displace all others.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>The nearest peer on each side is a leaf, whatever its subnet. So the limit never changes
 *       which keys a node owns, and neighbours agree on their border.
 *   <li>If no subnet exceeds the limit among the nearest peers, the limit has no effect.
 *   <li>The nearest peers of a subnet become leaves, in whatever order they arrived. So nodes that
 *       know the same peers choose the same leaves, even after a restart.
 * </ol>
 *
 * @param max at least 2, for the two sides
 */
record LeafLimit(int max) {

  LeafLimit {
    Ranges.within("leaves per subnet", max, 2, SubnetCounter.UNLIMITED);
  }

  /** Returns the peers that exceed the limit of their subnet. */
  List<Peer> surplus(LeafSet nearest) {
    if (max == SubnetCounter.UNLIMITED) {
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

  /** Whether a subnet is at its limit, so that non-leaves may lie between the leaves. */
  boolean isReached(LeafSet leaves) {
    SubnetCounter tally = new SubnetCounter(max);
    leaves.peers().forEach(tally::add);
    return tally.isAnyFull();
  }

  /** Returns the newcomer's subnet, if a node and its leaves already fill that subnet's limit. */
  Optional<Subnet> fullSubnetOf(LeafSet leaves, Peer newcomer) {
    SubnetCounter tally = new SubnetCounter(max);
    Stream.concat(Stream.of(leaves.self()), leaves.peers().stream())
        .filter(peer -> !peer.id().equals(newcomer.id()))
        .forEach(tally::add);
    return tally.add(newcomer) ? Optional.empty() : Subnet.of(newcomer.endpoint());
  }
}
