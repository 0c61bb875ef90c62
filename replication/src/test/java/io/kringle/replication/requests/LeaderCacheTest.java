package io.kringle.replication.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Arc;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LeaderCacheTest {
  private static final Peer LEADER = new Peer(Id.MAX, new Endpoint("host", 1), 1);
  private static final List<Id> STARTS =
      IntStream.range(0, LeaderCache.CAPACITY + 2)
          .mapToObj(n -> Id.ofKey("arc " + n))
          .sorted()
          .toList();

  private final LeaderCache cache = new LeaderCache();

  private void remember(int arc) {
    cache.remember(new Arc(STARTS.get(arc), STARTS.get(arc + 1)), LEADER, 0);
  }

  private List<Integer> missing(int arcs) {
    return IntStream.range(0, arcs)
        .filter(n -> cache.find(STARTS.get(n)).isEmpty())
        .boxed()
        .toList();
  }

  @Test
  void evictsTheLeastRecentlyUsedArc() {
    IntStream.range(0, LeaderCache.CAPACITY).forEach(this::remember);
    assertThat(cache.find(STARTS.get(0))).isPresent();

    remember(LeaderCache.CAPACITY);

    assertThat(missing(LeaderCache.CAPACITY + 1)).containsExactly(1);
  }

  @Test
  void updatingAnArcOfAFullCacheEvictsNothing() {
    IntStream.range(0, LeaderCache.CAPACITY).forEach(this::remember);

    cache.advance(STARTS.get(5), 7);

    assertThat(missing(LeaderCache.CAPACITY)).isEmpty();
  }

  @Test
  void aForgottenArcKeepsItsRangeUntilAMergedOneReplacesIt() {
    remember(1);
    cache.forget(STARTS.get(1));
    assertThat(cache.find(STARTS.get(1))).isEmpty();
    assertThat(cache.lastArcOf(STARTS.get(1))).contains(new Arc(STARTS.get(1), STARTS.get(2)));
    cache.remember(new Arc(STARTS.get(0), STARTS.get(2)), LEADER, 0);
    assertThat(missing(2)).isEmpty();
  }

  @Test
  void onlyTheFirstRefusalOfAFormerLeaderCallsForALookup() {
    Peer successor = new Peer(Id.ZERO, new Endpoint("host", 2), 1);
    remember(0);
    assertThat(cache.redirect(STARTS.get(0), LEADER, Optional.of(successor))).isFalse();
    assertThat(cache.redirect(STARTS.get(0), LEADER, Optional.empty())).isTrue();
    assertThat(cache.find(STARTS.get(0)).map(LeaderCache.Known::leader)).contains(successor);
    assertThat(cache.redirect(STARTS.get(0), successor, Optional.empty())).isFalse();
    assertThat(cache.find(STARTS.get(0))).isEmpty();
  }
}
