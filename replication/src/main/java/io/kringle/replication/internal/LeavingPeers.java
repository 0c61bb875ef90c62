package io.kringle.replication.internal;

import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import java.util.Map;
import java.util.TreeMap;

/**
 * The peers that have announced that they leave for good, or have left. An announcement holds for
 * as long as a hand-over may take: a peer that is still a leaf after that has come back, maybe so
 * quickly that the ring never missed it.
 */
public final class LeavingPeers {
  private final Map<Id, Notice> notices = new TreeMap<>();

  private record Notice(long incarnation, long givenAt) {}

  public void add(Peer peer, long now) {
    notices.put(peer.id(), new Notice(peer.incarnation(), now));
  }

  public void remove(Peer peer) {
    notices.remove(peer.id());
  }

  boolean contains(Peer peer) {
    Notice notice = notices.get(peer.id());
    return notice != null && notice.incarnation() == peer.incarnation();
  }

  /** Forgets the peers that announced it before {@code since} and are leaves all the same. */
  public void expire(LeafSet leaves, long since) {
    notices
        .entrySet()
        .removeIf(each -> leaves.contains(each.getKey()) && each.getValue().givenAt() < since);
  }
}
