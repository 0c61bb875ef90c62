package io.kringle.routing.table;

import io.kringle.common.BoundedMap;
import io.kringle.common.Ranges;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.routing.messages.RoutingMessage.RowReply;
import io.kringle.routing.messages.RoutingMessage.RowRequest;
import io.kringle.routing.messages.RoutingMessage.Sighting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Exchanges rows of the routing table with peers, to discover better entries. Each entry carries
 * its round-trip time from the sender, and the time since it was last heard from.
 *
 * <p>By the triangle inequality, as far as it holds, the round trip to a reported peer lies between
 * the difference and the sum of the two round trips via the sender.
 *
 * <p>Invariant: at most the last {@value #MAX_DEAD} dead peers are remembered.
 */
final class RowExchange {
  private static final int MAX_DEAD = 256;

  /** The age reported for a leaf, which heartbeats monitor. */
  private static final Duration LEAF_AGE = Duration.ofSeconds(10);

  /** A row, and the largest leaf set. */
  private static final int MAX_ROW = Digits.BASE + 64;

  private final RoutingContext node;
  private final BoundedMap<Id, Long> dead = new BoundedMap<>(MAX_DEAD);

  RowExchange(RoutingContext node) {
    this.node = node;
  }

  /** A peer that may be nearer than the entry in its cell, and should be measured first. */
  record Candidate(Peer peer, long atLeast) {}

  /** Returns the requested row, with the leaves that would fit in it. */
  Optional<RowReply> replyTo(Peer asker, RowRequest request) {
    int row = request.row();
    if (row < 0 || row >= Digits.COUNT) {
      return Optional.empty();
    }
    Map<Peer, Sighting> sightings = new LinkedHashMap<>();
    for (RoutingTable.Entry entry : node.table.row(row)) {
      sightings.put(entry.peer(), sighting(entry.peer(), node.world.now() - entry.heardAt()));
    }
    for (Peer leaf : node.ring.leafSet().peers()) {
      if (row > 0 && Digits.shared(node.ring.self().id(), leaf.id()) >= row) {
        sightings.put(leaf, sighting(leaf, LEAF_AGE.toNanos()));
      }
    }
    sightings.remove(asker);
    return Optional.of(new RowReply(request.sequence(), List.copyOf(sightings.values())));
  }

  private Sighting sighting(Peer peer, long age) {
    long roundTrip = node.trips.to(peer.id()).orElse(0);
    long ageMillis = Math.min(Ranges.MAX_MILLIS, Math.max(0, age) / 1_000_000);
    return new Sighting(peer, ageMillis, roundTrip / 1_000);
  }

  /** Records a death; older reports of the peer are ignored. */
  void died(Peer peer) {
    dead.putNewest(peer.id(), node.world.now());
  }

  /**
   * Offers the credible entries of a received row to the table.
   *
   * @param silence the maximum age of a usable report
   * @return the peers that are worth measuring, potentially nearest first
   */
  List<Candidate> heard(Peer sender, RowReply row, Duration silence) {
    List<Candidate> promising = new ArrayList<>();
    int max = Math.min(MAX_ROW, row.sightings().size());
    for (Sighting sighting : row.sightings().subList(0, max)) {
      long heardAt = node.world.now() - sighting.ageMillis() * 1_000_000;
      if (isCredible(sighting.peer(), heardAt)) {
        consider(sender, sighting, heardAt, silence).ifPresent(promising::add);
      }
    }
    promising.sort(Comparator.comparingLong(Candidate::atLeast));
    return promising;
  }

  private boolean isCredible(Peer peer, long heardAt) {
    Long died = dead.get(peer.id());
    return (died == null || heardAt - died > 0)
        && !node.ring.isFailed(peer.id())
        && !peer.id().equals(node.ring.self().id());
  }

  private Optional<Candidate> consider(
      Peer sender, Sighting sighting, long heardAt, Duration silence) {
    Peer peer = sighting.peer();
    Optional<RoutingTable.Entry> rival = node.table.rival(peer.id());
    boolean known = rival.isPresent() && rival.get().peer().equals(peer);
    if (!known && node.world.now() - heardAt > silence.toNanos()) {
      return Optional.empty();
    }
    if (known || node.trips.isMeasured(peer.id())) {
      node.table.offer(peer, node.world.now(), heardAt);
      return Optional.empty();
    }
    OptionalLong here = node.trips.to(sender.id());
    long there = Math.max(0, sighting.roundTripMicros()) * 1_000;
    if (here.isPresent() && there > 0) {
      node.trips.estimate(peer.id(), here.getAsLong() + there);
    }
    node.table.offer(peer, node.world.now(), heardAt);
    long atLeast = here.isPresent() && there > 0 ? Math.abs(here.getAsLong() - there) : 0;
    long held =
        rival.map(entry -> node.trips.to(entry.peer().id()).orElse(0)).orElse(Long.MAX_VALUE);
    return atLeast < held ? Optional.of(new Candidate(peer, atLeast)) : Optional.empty();
  }
}
