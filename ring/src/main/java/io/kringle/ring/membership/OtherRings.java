package io.kringle.ring.membership;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks the seed nodes that belong to another ring, a sign that one deployment has split into two,
 * and those that refuse this node for another reason, such as a certificate. A seed is dropped when
 * it appears in this ring, when a later contact ends in another way, or after an hour without news.
 * Also tracks the claims of other rings to this node's address.
 *
 * <p>Invariant: at most one entry per address of a seed.
 */
final class OtherRings implements RingListener {
  private static final Duration REMEMBERED = Duration.ofHours(1);

  /** A ring that misses a member looks for it several times within this period. */
  private static final Duration CLAIM_LASTS = Duration.ofMinutes(2);

  private final World world;
  private final Seeds seeds;
  private final LiveLeafSet leafSet;
  private final Map<Endpoint, Seen> seen = new LinkedHashMap<>();

  private Optional<Seen> claim = Optional.empty();

  private record Seen(String reason, boolean isOtherRing, long at) {}

  OtherRings(World world, Seeds seeds, LiveLeafSet leafSet) {
    this.leafSet = leafSet;
    this.seeds = seeds;
    this.world = world;
  }

  void saw(Endpoint seed, boolean isOtherRing, String reason) {
    seen.keySet().removeIf(address -> !seeds.contains(address));
    seen.put(seed, new Seen(reason, isOtherRing, world.now()));
    // The refusal may be older than a leaf at that address, and nothing contacts a leaf again.
    leafSet.leaves().peers().forEach(this::met);
  }

  /** Drops the refusal of a seed, because a later contact has had another outcome. */
  void forget(Endpoint seed) {
    seen.remove(seed);
  }

  void claimedBy(Endpoint member, String reason) {
    String line =
        "%s, a member of another ring, expects its ring at this node's address (%s): stop one of the two rings, or correct that member's seeds; to move this node to the other ring, start it without its data"
            .formatted(member, reason);
    claim = Optional.of(new Seen(line, true, world.now()));
  }

  Optional<String> claim() {
    return claim.filter(last -> world.now() - last.at() < CLAIM_LASTS.toNanos()).map(Seen::reason);
  }

  /** A seed name is contacted at its addresses, but its node may advertise the name. */
  @Override
  public void met(Peer peer) {
    Endpoint own = peer.endpoint();
    seen.keySet().removeIf(seed -> seed.equals(own) || seeds.namesOf(seed).contains(own));
  }

  List<String> lines(boolean isOtherRing) {
    seen.values().removeIf(other -> world.now() - other.at() > REMEMBERED.toNanos());
    return seen.entrySet().stream()
        .filter(other -> seeds.contains(other.getKey()))
        .filter(other -> other.getValue().isOtherRing() == isOtherRing)
        .map(other ->
            "the seed " + other.getKey() + " refuses this node: " + other.getValue().reason())
        .toList();
  }
}
