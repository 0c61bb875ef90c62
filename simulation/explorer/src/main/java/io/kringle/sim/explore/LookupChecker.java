package io.kringle.sim.explore;

import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.sim.overlay.Lookup;
import io.kringle.sim.overlay.OverlayNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Records the key lookups of a simulation, and checks that each arrives exactly once at the owner
 * of its key.
 */
final class LookupChecker {
  private final List<Entry> entries = new ArrayList<>();

  private record Entry(Peer origin, Id key, List<Peer> arrivedAt) {}

  void startLookup(OverlayNode from, Id key) {
    Lookup lookup = new Lookup(entries.size());
    entries.add(new Entry(from.ring().self(), key, new ArrayList<>()));
    from.startLookup(key, lookup);
  }

  void arrived(Peer at, Lookup lookup) {
    entries.get(lookup.number()).arrivedAt().add(at);
  }

  int begun() {
    return entries.size();
  }

  boolean haveArrived(int first) {
    return entries.subList(first, entries.size()).stream()
        .noneMatch(entry -> entry.arrivedAt().isEmpty());
  }

  /**
   * Describes the first lookup from index {@code first} on that did not arrive exactly once at its
   * owner.
   */
  Optional<String> firstViolation(int first, Collection<Peer> nodes) {
    return entries.subList(first, entries.size()).stream()
        .filter(entry -> !entry.arrivedAt().equals(List.of(owner(nodes, entry.key()))))
        .findFirst()
        .map(
            entry ->
                "the lookup of key %s from %s arrived at %s, but must arrive exactly once, at the key's owner %s"
                    .formatted(
                        entry.key(), entry.origin(), entry.arrivedAt(), owner(nodes, entry.key())));
  }

  /** The reference model: the nearest node owns a key, and the higher id wins a tie. */
  private static Peer owner(Collection<Peer> nodes, Id key) {
    return nodes.stream()
        .min(
            Comparator.comparing((Peer peer) -> peer.id().distanceTo(key))
                .thenComparing(Comparator.comparing(Peer::id).reversed()))
        .orElseThrow();
  }
}
