package io.kringle.replication.context;

import io.kringle.common.BoundedMap;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;

/**
 * Tracks the peers that are leaving permanently, or have left. A notice is void if its sender is
 * still a leaf after the stop timeout: it has restarted, perhaps too quickly for the ring to
 * notice.
 */
public final class LeavingPeers {
  /** Beyond this number, the oldest notice is dropped; its sender has long been replaced. */
  static final int MAX_NOTICES = 1_024;

  private final BoundedMap<Id, Notice> notices = new BoundedMap<>(MAX_NOTICES);

  private record Notice(long incarnation, long givenAt) {}

  public void add(Peer peer, long now) {
    notices.putNewest(peer.id(), new Notice(peer.incarnation(), now));
  }

  public void remove(Peer peer) {
    notices.remove(peer.id());
  }

  boolean contains(Peer peer) {
    Notice notice = notices.get(peer.id());
    return notice != null && notice.incarnation() == peer.incarnation();
  }

  /** Drops the notices from before {@code since} whose senders are still leaves. */
  public void expire(LeafSet leaves, long since) {
    notices
        .entrySet()
        .removeIf(each -> leaves.contains(each.getKey()) && each.getValue().givenAt() < since);
  }
}
