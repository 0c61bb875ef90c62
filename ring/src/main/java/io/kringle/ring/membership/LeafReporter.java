package io.kringle.ring.membership;

import io.kringle.ring.BoundedMap;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Reports which neighbours come and go, for an operator to read.
 *
 * <p>Invariant: {@code absent} are leaves that died or left and did not come back, at most {@link
 * #CAPACITY}, the oldest first. {@code diedAt} has the same bound and order.
 */
final class LeafReporter {
  private static final int CAPACITY = 256;
  private static final Duration RECENT = Duration.ofMinutes(5);

  private final World world;
  private final BoundedMap<Id, Peer> absent = new BoundedMap<>(CAPACITY);
  private final Map<Peer, Long> diedAt = new BoundedMap<>(CAPACITY);

  LeafReporter(World world) {
    this.world = world;
  }

  /** The node itself is in the ring. */
  void entered(Id ring, LeafSet leaves) {
    world.report(Event.of("ring-entered").with("ring", ring).with("leaves", leaves.peers().size()));
  }

  /**
   * A peer has become a leaf.
   *
   * @param between whether it lies between leaves, so that it is new; a leaf beyond them replaces a
   *     lost one
   */
  void arrived(Peer peer, boolean between) {
    diedAt
        .keySet()
        .removeIf(dead -> dead.id().equals(peer.id()) || dead.endpoint().equals(peer.endpoint()));
    if (absent.remove(peer.id()) != null) {
      world.report(Event.of("node-back").with(peer));
    } else if (between) {
      world.report(Event.of("node-joined").with(peer));
    }
  }

  /** A leaf was found dead. */
  void died(Peer peer, String reason) {
    gone(peer);
    diedAt.put(peer, world.now());
    world.report(Event.of("node-dead").with(peer).with("reason", reason));
  }

  /** See {@link Ring#recentlyDead}. */
  List<Peer> recentlyDead() {
    diedAt.values().removeIf(time -> world.now() - time > RECENT.toNanos());
    return List.copyOf(diedAt.keySet());
  }

  /** A leaf has left the ring. */
  void left(Peer peer) {
    gone(peer);
    world.report(Event.of("node-left").with(peer));
  }

  private void gone(Peer peer) {
    absent.putNewest(peer.id(), peer);
  }
}
