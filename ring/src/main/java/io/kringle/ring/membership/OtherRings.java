package io.kringle.ring.membership;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks the seed nodes that belong to another ring, a sign that one deployment has split into two.
 * A seed is dropped when it appears in this ring, or after an hour without news.
 *
 * <p>Invariant: at most one entry per seed.
 */
final class OtherRings implements RingListener {
  private static final Duration REMEMBERED = Duration.ofHours(1);

  private final World world;
  private final Map<Endpoint, Seen> seen = new LinkedHashMap<>();

  private record Seen(String reason, long at) {}

  OtherRings(World world) {
    this.world = world;
  }

  void saw(Endpoint seed, String reason) {
    seen.put(seed, new Seen(reason, world.now()));
  }

  @Override
  public void met(Peer peer) {
    seen.remove(peer.endpoint());
  }

  List<String> lines() {
    seen.values().removeIf(other -> world.now() - other.at() > REMEMBERED.toNanos());
    return seen.entrySet().stream()
        .map(
            other ->
                "the seed " + other.getKey() + " refuses this node: " + other.getValue().reason())
        .toList();
  }
}
