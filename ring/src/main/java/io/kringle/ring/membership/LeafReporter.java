package io.kringle.ring.membership;

import io.kringle.common.BoundedMap;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Logs the arrival and departure of this node's ring neighbours.
 *
 * <p>Invariant: {@code absent} holds the leaves that died or left and have not returned. It and
 * {@code diedAt} have at most {@link #CAPACITY} entries, oldest first.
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

  void entered(Id ring, LeafSet leaves) {
    world.report(Event.of("ring-joined").with("ring", ring).with("leaves", leaves.peers().size()));
  }

  /** Logs a new leaf. One that is not {@code between} other leaves only replaces a lost leaf. */
  void arrived(Peer peer, boolean between) {
    diedAt
        .keySet()
        .removeIf(dead -> dead.id().equals(peer.id()) || dead.endpoint().equals(peer.endpoint()));
    if (absent.remove(peer.id()) != null) {
      world.report(Event.of("node-returned").with(peer));
    } else if (between) {
      world.report(Event.of("node-joined").with(peer));
    }
  }

  void died(Peer peer, String reason) {
    absent.putNewest(peer.id(), peer);
    diedAt.put(peer, world.now());
    world.report(Event.of("node-dead").with(peer).with("reason", reason));
  }

  List<Peer> recentlyDead() {
    diedAt.values().removeIf(time -> world.now() - time > RECENT.toNanos());
    return List.copyOf(diedAt.keySet());
  }

  void left(Peer peer) {
    absent.putNewest(peer.id(), peer);
    world.report(Event.of("node-left").with(peer));
  }
}
