package io.kringle.ring.membership;

import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends membership messages, and tracks when each ring neighbour was last contacted and heard from.
 *
 * <p>Invariant: after {@link #forgetNonLeaves}, neither map is larger than the leaf set.
 */
final class LeafTraffic {
  private final World world;
  private final Map<Peer, Long> sent = new LinkedHashMap<>();
  private final Map<Peer, Long> heard = new LinkedHashMap<>();

  LeafTraffic(World world) {
    this.world = world;
  }

  void send(Peer to, RingMessage message) {
    if (!to.isClient()) {
      sent.put(to, world.now());
    }
    world.send(to, message);
  }

  void heard(Peer from) {
    heard.put(from, world.now());
  }

  /** Returns the nanoseconds since the last message to a peer; the maximum if there was none. */
  long quietTowards(Peer peer) {
    return since(sent, peer);
  }

  /** Returns the nanoseconds since the last message from a peer; the maximum if there was none. */
  long silenceOf(Peer peer) {
    return since(heard, peer);
  }

  private long since(Map<Peer, Long> times, Peer peer) {
    Long at = times.get(peer);
    return at == null ? Long.MAX_VALUE : world.now() - at;
  }

  void forgetNonLeaves(LeafSet leaves) {
    forgetNonLeaves(sent, leaves.peers());
    forgetNonLeaves(heard, leaves.peers());
  }

  private static void forgetNonLeaves(Map<Peer, Long> times, List<Peer> leaves) {
    if (times.size() > leaves.size()) {
      times.keySet().retainAll(new HashSet<>(leaves));
    }
  }
}
