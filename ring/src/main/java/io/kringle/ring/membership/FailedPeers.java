package io.kringle.ring.membership;

import io.kringle.common.BoundedMap;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.List;

/**
 * Remembers the peers that recently died or left, so that stale gossip does not cause new probes.
 *
 * <p>Invariants: at most {@link #CAPACITY} peers, oldest first; none is expired after {@link
 * #expire}.
 */
final class FailedPeers {
  private static final int CAPACITY = 256;

  private final BoundedMap<Id, FailedPeer> byId = new BoundedMap<>(CAPACITY);

  private record FailedPeer(Peer peer, long at) {}

  void add(Peer peer, long now) {
    byId.putNewest(peer.id(), new FailedPeer(peer, now));
  }

  /** Forgets a peer that was heard from, unless the failed peer is another incarnation. */
  void onAlive(Peer peer) {
    if (contains(peer)) {
      byId.remove(peer.id());
    }
  }

  boolean contains(Peer peer) {
    FailedPeer failed = byId.get(peer.id());
    return failed != null && failed.peer().equals(peer);
  }

  /** Returns the dead peers with ids in [first, end). */
  List<Peer> between(Id first, Id end) {
    return byId.values().stream()
        .map(FailedPeer::peer)
        .filter(peer -> peer.id().isBetween(first, end))
        .toList();
  }

  boolean containsId(Id id) {
    return byId.containsKey(id);
  }

  void expire(long now) {
    byId.values().removeIf(failed -> now - failed.at() >= RingConfig.REMEMBER_DEAD.toNanos());
  }

  int size() {
    return byId.size();
  }
}
