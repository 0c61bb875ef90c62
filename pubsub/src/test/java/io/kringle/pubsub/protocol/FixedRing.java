package io.kringle.pubsub.protocol;

import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.RingView;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A ring with given members, which never change. */
record FixedRing(Peer self, LeafSet leafSet, Set<Id> failed) implements RingView {

  static FixedRing of(Peer self, List<Peer> members, int leaves, Set<Id> failed) {
    LeafSet leafSet = LeafSet.alone(self, leaves);
    for (Peer member : members) {
      leafSet = leafSet.with(member);
    }
    return new FixedRing(self, leafSet, failed);
  }

  @Override
  public boolean isActive() {
    return true;
  }

  @Override
  public Optional<Peer> find(Id id) {
    return leafSet.find(id);
  }

  @Override
  public boolean isFailed(Id peer) {
    return failed.contains(peer);
  }

  @Override
  public void suspect(Peer peer) {}

  @Override
  public void listen(RingListener listener) {}
}
