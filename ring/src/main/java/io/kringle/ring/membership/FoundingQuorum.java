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
import java.util.Set;

/**
 * Decides which of several nodes that were started with the same seeds, and found no ring at any of
 * them, starts the ring: the one with the lowest id, once it and enough others wait at their
 * addresses among the seeds. The others join it.
 *
 * <p>A seed counts as waiting if it has said so lately. Two nodes may both decide to start a ring
 * only where they do not see each other, or one joined the count late; both rings are empty then,
 * and one gives way ({@link OtherRing#provisional}).
 *
 * <p>Invariant: {@code waiting} has at most one entry for each seed, and {@code strangers} {@value
 * #MAX_STRANGERS}.
 */
final class FoundingQuorum {
  /** How old an answer may be that counts: longer than the longest pause between two requests. */
  static final Duration FRESH = Duration.ofSeconds(5);

  private static final int MAX_STRANGERS = 8;

  private final Peer self;
  private final Set<Endpoint> seeds;
  private final int expected;
  private final Id newRingId;
  private final Map<Endpoint, Waiting> waiting = new LinkedHashMap<>();

  /** Where nodes wait that are none of the seeds; for a person. */
  private final Set<Endpoint> strangers = new LinkedHashSet<>();

  private record Waiting(Peer peer, long heardAt) {}

  /**
   * No other node was heard from yet.
   *
   * @param seeds all nodes that may count, this one included if it may start the ring
   * @param expected how many have to wait, this one included
   * @param newRingId of the ring, should this node start it
   */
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

  /** A peer has said that it waits as well. */
  void heard(Peer peer, long now) {
    if (!seeds.contains(peer.endpoint())) {
      addStranger(peer.endpoint());
    } else if (!peer.id().equals(self.id())) {
      waiting.put(peer.endpoint(), new Waiting(peer, now));
    }
  }

  private void addStranger(Endpoint endpoint) {
    if (strangers.size() < MAX_STRANGERS) {
      strangers.add(endpoint);
    }
  }

  /** Whether this node is to start the ring. */
  boolean isDue(long now) {
    waiting.values().removeIf(other -> now - other.heardAt() > FRESH.toNanos());
    return seeds.contains(self.endpoint())
        && waiting.size() + 1 >= expected
        && waiting.values().stream().allMatch(other -> self.id().compareTo(other.peer().id()) < 0);
  }

  /**
   * Which seeds wait, and which are missing, for a person. A seed is recognized by the address that
   * its node advertises. If the configuration has another name or address for it, the ring never
   * starts, so this text tells both.
   */
  String progress() {
    Set<Endpoint> present = new LinkedHashSet<>(waiting.keySet());
    Set<Endpoint> others = new LinkedHashSet<>(strangers);
    (seeds.contains(self.endpoint()) ? present : others).add(self.endpoint());
    Set<Endpoint> missing = new LinkedHashSet<>(seeds);
    missing.removeAll(present);
    String told =
        "%d of the %d expected nodes wait, at %s; nothing was heard from %s"
            .formatted(present.size(), expected, present, missing);
    return others.isEmpty()
        ? told
        : told
            + "; nodes that advertise "
            + others
            + " wait too, and the seeds do not name them so";
  }
}
