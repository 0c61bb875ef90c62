package io.kringle.ring.membership;

import io.kringle.common.BoundedMap;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Remembers the peers that recently died or left, so that stale gossip does not cause new probes.
 *
 * <p>Invariants: at most {@link #CAPACITY} peers, oldest first; none is expired after {@link
 * #expire}.
 */
final class FailedPeers {
  private static final int CAPACITY = 256;

  private final BoundedMap<Id, FailedPeer> byId = new BoundedMap<>(CAPACITY);
  private final long lasts;

  private record FailedPeer(Peer peer, long at) {}

  FailedPeers(Duration lasts) {
    this.lasts = lasts.toNanos();
  }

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

  Optional<Peer> find(Id id) {
    return Optional.ofNullable(byId.get(id)).map(FailedPeer::peer);
  }

  void expire(long now) {
    Iterator<FailedPeer> oldestFirst = byId.values().iterator();
    while (oldestFirst.hasNext() && now - oldestFirst.next().at() >= lasts) {
      oldestFirst.remove();
    }
  }

  int size() {
    return byId.size();
  }
}
