package io.kringle.leases.runtime;

import static io.kringle.KringleException.Kind.UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringlePool;
import io.kringle.Lease;
import io.kringle.RecoveryConsent;
import io.kringle.leases.protocol.LeaseShards;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests leases while holders and leaders fail. */
@Tag("long")
class LeaseFaultsTest extends LeaseRing {

  private void isolate(int node) {
    ring.partition(
        List.of(node), IntStream.range(0, ring.size()).filter(n -> n != node).boxed().toList());
  }

  @Test
  void aDeadHolderAndDeadWaitersDelayTheNextWaiterByOneTtl() {
    start(3);
    int leader = leaderOf("a");
    int victim = after(leader, 1);
    acquire(victim, "a");
    assertThat(enqueue(victim, "a")).isNotDone();
    assertThat(enqueue(victim, "a")).isNotDone();
    CompletableFuture<Lease> waiter = enqueue(after(leader, 2), "a");

    ring.crash(victim);
    run(4);
    assertThat(waiter).isNotDone();
    run(2);
    assertThat(waiter).isCompleted();
  }

  @Test
  void theResourceOfASilentHolderIsReclaimed() {
    start(3);
    int leader = leaderOf("p");
    KringlePool pool = at(leader).pool("p");
    get(pool.add("x"));
    Lease silent = get(at(after(leader, 1)).pool("p").acquire(TTL, LIMIT));
    ring.pause(after(leader, 1), LIMIT);

    assertThat(get(pool.acquire(TTL, Duration.ofSeconds(6))).resource()).isEqualTo("x");
    assertThat(silent.isValid()).as("although no timer of its node has run").isFalse();
    assertThat(metric(leader, "leases_expired_total")).isEqualTo(1);
  }

  /** With distance 0 the holder is the deposed leader, which must not confirm its own renewals. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void anIsolatedHolderIsToldBeforeTheLeasePassesOn(int distance) {
    start(3);
    int leader = leaderOf("a");
    int victim = after(leader, distance);
    ring.drift(victim, -0.05);
    ring.drift(after(victim, 1), 0.05);
    ring.drift(after(victim, 2), 0.05);
    List<String> events = new ArrayList<>();
    Lease holder = acquire(victim, "a");
    holder.onExpiring(Duration.ofSeconds(1), () -> events.add("expiring " + holder.isValid()));
    holder.onLost(() -> events.add("lost"));
    CompletableFuture<?> waiter = enqueue(after(leader, 2), "a").thenRun(() -> events.add("next"));

    isolate(victim);
    get(waiter);

    assertThat(events).containsExactly("expiring true", "lost", "next");
    assertFails(UNAVAILABLE, at(victim).tryAcquire("b", TTL));
  }

  /** For a while, the deposed leader answers the renewals of a long lease without a round. */
  @Test
  void anIsolatedHolderOfALongLeaseCountsFromTheLastConfirmationOfItsLeader() {
    start(3);
    int leader = leaderOf("a");
    Duration ttl = Duration.ofSeconds(30);
    Lease holder = get(at(leader).acquire("a", ttl, LIMIT));
    run(5);

    isolate(leader);
    ring.run(ttl.multipliedBy(8).dividedBy(9));

    assertThat(holder.isValid()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void holdersAndTheOrderOfWaitersSurviveTheCrashOfTheLeader(boolean isNoticed) {
    start(3);
    int leader = leaderOf("a");
    Lease holder = acquire(after(leader, 1), "a");
    CompletableFuture<Lease> first = enqueue(after(leader, 2), "a");
    CompletableFuture<Lease> second = enqueue(after(leader, 1), "a");

    if (isNoticed) {
      ring.crash(leader);
    } else {
      ring.vanish(leader);
    }
    run(20);
    assertThat(holder.isValid()).isTrue();
    assertThat(first).isNotDone();

    holder.close();
    assertThat(get(first).token()).isEqualTo(holder.token() + 1);
    assertThat(second).isNotDone();
  }

  @Test
  void leasesSurviveSplitsAndMerges() {
    start(3);
    List<CompletableFuture<Lease>> leases =
        IntStream.range(0, 40)
            .mapToObj(i -> at(0).acquire("n" + i, TTL, LIMIT).toCompletableFuture())
            .toList();
    int first = ring.add();
    int second = ring.add();
    run(20);
    ring.get(ring.leave(first), Duration.ofMinutes(2));
    ring.get(ring.leave(second), Duration.ofMinutes(2));
    run(60);

    assertThat(leases).allMatch(lease -> lease.join().isValid());
    assertThat(get(at(1).list("", "", 100))).hasSize(40);
  }

  @Test
  void aNodeThatLeavesLetsItsHandlersFinishAndThenReleasesAtOnce() {
    // Handlers are interrupted after half of this timeout, however fast the data is handed over.
    ring = SimulatedRing.builder().nodes(4).set("stop-timeout", "40s").start();
    run(10);
    Lease holder = get(at(0).acquire("a", Duration.ofHours(1), LIMIT));
    Lease brief = acquire(0, "b");
    CompletableFuture<Lease> waiter = enqueue(1, "a");
    List<String> events = new ArrayList<>();
    holder.onLost(() -> events.add("lost, passed on: " + waiter.isDone()));
    Kringle leaver = ring.node(0);
    leaver
        .clock()
        .after(
            Duration.ZERO,
            () -> {
              leaver.clock().sleep(Duration.ofSeconds(12));
              events.add("finished, valid: " + brief.isValid());
            });

    CompletableFuture<Void> left = ring.leave(0).toCompletableFuture();
    for (int i = 0; i < 60 && !left.isDone(); i++) {
      assertThat(get(at(1).tryAcquire("meanwhile " + i, TTL))).isPresent();
      run(0.5);
    }

    get(left);
    assertThat(get(waiter).isValid()).isTrue();
    assertThat(events).containsExactly("finished, valid: true", "lost, passed on: false");
  }

  @Test
  void repeatedLeaderChangesDoNotExtendTheLeaseOfADeadHolder() {
    start(3);
    Duration ttl = Duration.ofSeconds(30);
    get(at(0).acquireDetached("a", "dead", ttl, LIMIT));
    Duration deadline = ring.now().plus(ttl);
    while (ring.now().plusSeconds(8).compareTo(deadline) < 0) {
      int leader = leaderOf("a");
      get(ring.stop(leader));
      ring.restart(leader);
      get(ring.joined(leader));
      run(2);
    }

    get(at(0).acquire("a", TTL, LIMIT));
    assertThat(ring.now()).isBetween(deadline.minusSeconds(1), deadline.plusSeconds(2));
  }

  @Test
  void aRecoveryWaitsForLostLeasesAndSkipsTheirTokens() {
    start(3);
    int leader = leaderOf("a");
    int survivor = after(leader, 1);
    isolate(survivor);
    Lease lost = acquire(leader, "a");
    ring.crash(leader);
    ring.crash(after(leader, 2));
    ring.heal();
    run(10);

    get(ring.node(survivor).describe())
        .arcs()
        .forEach(arc -> {
          var recovery = ring.node(survivor).recover(arc.number(), RecoveryConsent.LOSE_WRITES);
          assertThat(get(recovery).recovered()).isTrue();
        });
    CompletableFuture<Lease> waiter = enqueue(survivor, "a");
    assertFails(UNAVAILABLE, at(survivor).tryAcquire("a", TTL))
        .withMessageContaining("leases.recovery-delay");
    assertThat(get(ring.node(survivor).health()).warnings())
        .anyMatch(warning -> warning.contains("leases.recovery-delay"));
    assertThat(waiter).isNotDone();

    assertThat(get(waiter).token()).isGreaterThan(lost.token()).isLessThan(1L << 53);
  }

  @Test
  void aNewLeaderContinuesTheDelayOfARecovery() {
    start(3);
    ring.crash(1);
    ring.crash(2);
    run(10);
    Id shard = LeaseShards.ALL.collectionOf("a");
    for (var arc : get(ring.node(0).describe()).arcs()) {
      if (new Arc(Id.ofHex(arc.from()), Id.ofHex(arc.to())).contains(shard)) {
        get(ring.node(0).recover(arc.number(), RecoveryConsent.LOSE_WRITES));
      }
    }
    Duration recovered = ring.now();
    assertThat(enqueue(0, "a")).isNotDone();
    run(12);

    ring.crash(0);
    ring.restart(0);

    acquire(0, "a");
    assertThat(ring.now().minus(recovered))
        .isBetween(Duration.ofSeconds(20), Duration.ofSeconds(30));
  }

  @Test
  void aRecoverySkipsTheLostTokensOfAPool() {
    start(3);
    get(at(0).pool("p").add("x"));
    run(1);
    ring.crash(0);
    run(10);
    Lease lost = get(at(1).pool("p").acquire(TTL, LIMIT));
    ring.crash(1);
    ring.crash(2);
    ring.restart(0);
    run(30);

    for (var arc : get(ring.node(0).describe()).arcs()) {
      get(ring.node(0).recover(arc.number(), RecoveryConsent.LOSE_WRITES));
    }

    assertThat(get(at(0).pool("p").acquire(TTL, LIMIT)).token()).isGreaterThan(lost.token());
  }
}
