package io.kringle.ring.membership;

import io.kringle.ring.BoundedMap;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The peers that died or left lately, so that gossip which has not heard of it yet does not lead to
 * probing them again.
 *
 * <p>Invariants: at most {@link #CAPACITY}, the oldest first; none older than the memory lasts once
 * {@link #expire} ran.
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

  /** The peer was heard from. A different life under the same id says nothing of this one. */
  void lives(Peer peer) {
    if (contains(peer)) {
      byId.remove(peer.id());
    }
  }

  boolean contains(Peer peer) {
    FailedPeer failed = byId.get(peer.id());
    return failed != null && failed.peer().equals(peer);
  }

  /** The dead peers with ids from {@code first} up to, not including, {@code end}. */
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
