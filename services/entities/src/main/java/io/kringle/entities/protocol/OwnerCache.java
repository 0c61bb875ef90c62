package io.kringle.entities.protocol;

import io.kringle.entities.messages.EntityMessage.Owner;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Caches which node owns which key range, so that commands go straight to an entity's node. */
final class OwnerCache {
  private static final int CAPACITY = 4_096;

  private final RingView ring;
  private final TreeMap<Id, Owner> owners = new TreeMap<>();

  OwnerCache(RingView ring) {
    this.ring = ring;
  }

  /** Returns the probable owner. No claim counts against a known node that is closer to the id. */
  Optional<Peer> find(Id id) {
    if (owners.isEmpty()) {
      return Optional.empty();
    }
    Owner below = Objects.requireNonNullElse(owners.floorEntry(id), owners.lastEntry()).getValue();
    Owner above = after(id).getValue();
    Owner closest = id.isCloserTo(above.node().id(), below.node().id()) ? above : below;
    LeafSet leaves = ring.leafSet();
    boolean isContested =
        ring.ownsArc() && leaves.covers(id) && !leaves.closest(id).id().equals(closest.node().id());
    return closest.arc().contains(id) && !isContested
        ? Optional.of(closest.node())
        : Optional.empty();
  }

  /** Adds an owner, and drops those that it supersedes. */
  void add(Owner owner) {
    Id id = owner.node().id();
    if (!owner.equals(owners.get(id))) {
      owners.keySet().removeIf(owner.arc()::contains);
      if (owners.size() >= CAPACITY) {
        owners.remove(after(id).getKey());
      }
      owners.put(id, owner);
    }
  }

  void remove(Peer node) {
    owners.remove(node.id());
  }

  private Map.Entry<Id, Owner> after(Id id) {
    return Objects.requireNonNullElse(owners.higherEntry(id), owners.firstEntry());
  }
}
