package io.kringle.node;

import io.kringle.replication.LocalStorage.Placement;
import io.kringle.replication.protocol.Replication;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.transport.nat.NatTraversal;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Lists the peers whose connections stay open: the leaves, the fellow members of replica groups,
 * and the relays of a node that cannot be dialled.
 */
record PinnedPeers(RingView ring, Optional<Replication> replication, NatTraversal nat)
    implements Supplier<Collection<Peer>> {
  @Override
  public Collection<Peer> get() {
    Map<Id, Peer> pinned = new LinkedHashMap<>();
    if (replication.isPresent()) {
      for (Placement arc : replication.get().collections().placements()) {
        arc.members().forEach(member -> pinned.put(member.id(), member));
      }
    }
    ring.leafSet().peers().stream()
        .filter(ring::isBetweenMembers)
        .forEach(leaf -> pinned.put(leaf.id(), leaf));
    nat.relays().forEach(relay -> pinned.put(relay.id(), relay));
    pinned.remove(ring.self().id());
    return pinned.values();
  }
}
