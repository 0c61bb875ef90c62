package io.kringle.ring.membership;

import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.placement.Zones;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers the availability zones that other nodes have declared in their liveness probes. A node
 * becomes a leaf only through such a probe, so the zone of every leaf is known. A node that
 * declares no valid zone is in the zone of its host.
 *
 * <p>Invariant: at most {@value #CAPACITY} zones. Beyond that, the zone of the non-leaf that was
 * heard least recently is forgotten.
 */
final class PeerZones {
  static final int CAPACITY = 512;

  private final Map<Id, String> zones = new LinkedHashMap<>();

  void heard(Peer peer, String declared, LeafSet leaves) {
    zones.remove(peer.id());
    zones.put(peer.id(), Zones.isName(declared) ? declared : peer.endpoint().host());
    if (zones.size() > CAPACITY) {
      zones.keySet().stream()
          .filter(id -> !leaves.contains(id))
          .findFirst()
          .ifPresent(zones::remove);
    }
  }

  String of(Peer peer) {
    return zones.getOrDefault(peer.id(), peer.endpoint().host());
  }
}
