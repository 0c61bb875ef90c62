package io.kringle.ring.membership;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.OtherRing;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which node creates the ring when several start with the same seed nodes and find none.
 * The seed with the lowest id does, once enough seeds are waiting. The others join it.
 *
 * <p>No node creates a ring in its first {@link #WAIT_FOR_MEMBERS}, nor after a member of an
 * existing ring has probed it: the node may have been in that ring before it lost its data.
 *
 * <p>A seed counts as waiting if it has said so recently. Two nodes both create a ring only if they
 * do not see each other, or one was counted late. Both rings are then empty, and one is abandoned
 * ({@link OtherRing#provisional}).
 *
 * <p>Invariant: {@code waiting} has at most one entry per seed, and {@code nonSeeds} at most
 * {@value #MAX_NON_SEEDS}.
 */
final class FoundingQuorum {
  /** The maximum age of a response that counts; longer than any pause between two requests. */
  static final Duration MAX_AGE = Duration.ofSeconds(5);

  /** The time in which the members of an existing ring can respond or call. */
  static final Duration WAIT_FOR_MEMBERS = Duration.ofMillis(1_500);

  private static final int MAX_NON_SEEDS = 8;

  private final Peer self;
  private final Set<Endpoint> seeds;
  private final int expected;
  private final Id newRingId;
  private final Map<Endpoint, Waiting> waiting = new LinkedHashMap<>();

  /** The addresses of waiting nodes that are not seeds, for diagnostics. */
  private final Set<Endpoint> nonSeeds = new LinkedHashSet<>();

  private boolean hasWaited;
  private Optional<Endpoint> member = Optional.empty();

  private record Waiting(Peer peer, long heardAt) {}

  FoundingQuorum(Peer self, List<Endpoint> seeds, int expected, Id newRingId) {
    this.self = self;
    this.seeds = new LinkedHashSet<>(seeds);
    this.expected = expected;
    this.newRingId = newRingId;
  }

  Id newRingId() {
    return newRingId;
  }

  int expected() {
    return expected;
  }

  void waited() {
    hasWaited = true;
  }

  /** Notes a member of an existing ring. */
  void probedBy(Endpoint existing) {
    member = Optional.of(existing);
  }

  void heard(Peer peer, long now) {
    if (!seeds.contains(peer.endpoint())) {
      addNonSeed(peer.endpoint());
    } else if (!peer.id().equals(self.id())) {
      waiting.put(peer.endpoint(), new Waiting(peer, now));
    }
  }

  private void addNonSeed(Endpoint endpoint) {
    if (nonSeeds.size() < MAX_NON_SEEDS) {
      nonSeeds.add(endpoint);
    }
  }

  boolean isDue(long now) {
    waiting.values().removeIf(other -> now - other.heardAt() > MAX_AGE.toNanos());
    return hasWaited
        && member.isEmpty()
        && seeds.contains(self.endpoint())
        && waiting.size() + 1 >= expected
        && waiting.values().stream().allMatch(other -> self.id().compareTo(other.peer().id()) < 0);
  }

  /**
   * Describes which seeds are waiting and which are missing. A seed is recognized by its advertised
   * address. If the configuration has another name for it, the ring never starts, so the text shows
   * both.
   */
  String progress() {
    if (member.isPresent()) {
      return "the ring of " + member.get() + " expects a member at this address";
    }
    Set<Endpoint> present = new LinkedHashSet<>(waiting.keySet());
    Set<Endpoint> others = new LinkedHashSet<>(nonSeeds);
    (seeds.contains(self.endpoint()) ? present : others).add(self.endpoint());
    Set<Endpoint> missing = new LinkedHashSet<>(seeds);
    missing.removeAll(present);
    String summary =
        "%d of %d expected nodes are waiting, at %s; no response from %s"
            .formatted(present.size(), expected, present, missing);
    return others.isEmpty()
        ? summary
        : summary + "; also waiting, but not listed as seeds under these addresses: " + others;
  }
}
