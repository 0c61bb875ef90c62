package io.kringle.leases.runtime;

import static io.kringle.KringleException.Kind.CLOSED;
import static io.kringle.KringleException.Kind.INVALID;
import static io.kringle.KringleException.Kind.NOT_HELD;
import static io.kringle.KringleException.Kind.OVERLOADED;
import static io.kringle.KringleException.Kind.REFUSED;
import static io.kringle.KringleException.Kind.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.kringle.DetachedLease;
import io.kringle.KringleLeases;
import io.kringle.KringlePool;
import io.kringle.Lease;
import io.kringle.LeaseStatus;
import io.kringle.PoolStatus;
import io.kringle.common.RequestKey;
import io.kringle.leases.KeyedAcquisitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests leases and pools on a ring without faults. */
@Tag("long")
class LeasesTest extends LeaseRing {

  @BeforeEach
  void start() {
    start(3);
  }

  @Test
  void aLeaseIsExclusiveUntilItIsReleased() {
    Lease first = acquire(0, "a");
    AtomicInteger lost = new AtomicInteger();
    first.onLost(lost::incrementAndGet);
    run(20);

    assertThat(first.isValid()).isTrue();
    assertThat(first.resource()).isEqualTo("a");
    assertThat(get(at(0).tryAcquire("a", TTL))).isEmpty();
    assertThat(get(at(1).tryAcquire("a", TTL))).isEmpty();

    get(first.release());
    assertThat(first.isValid()).isFalse();
    assertThat(get(at(1).tryAcquire("a", TTL)).orElseThrow().token()).isGreaterThan(first.token());
    assertFails(NOT_HELD, first.release()).withMessageContaining("already released");
    run(10);
    assertThat(lost).hasValue(0);
  }

  @Test
  void copiesOfARequestThatWaitOnTwoNodesGetOneLease() {
    Lease holder = acquire(0, "a");
    RequestKey key = RequestKey.of("key", "", new byte[0]);
    List<CompletableFuture<DetachedLease>> copies = new ArrayList<>();
    for (int node : List.of(1, 2)) {
      copies.add(
          ring.node(node)
              .feature(KeyedAcquisitions.class)
              .acquire("a", false, "ann", TTL, Duration.ofHours(1), key)
              .toCompletableFuture());
      run(1);
    }

    holder.close();

    assertThat(get(copies.get(0)).token()).isEqualTo(get(copies.get(1)).token());
    run((int) TTL.multipliedBy(3).toSeconds());
    assertThat(get(at(0).tryAcquire("a", TTL))).as("no node renews it").isPresent();
  }

  @Test
  void aRevokedLeaseDoesNotHideTheNextOneWithItsKey() {
    RequestKey key = RequestKey.of("key", "", new byte[0]);
    KeyedAcquisitions keyed = ring.node(1).feature(KeyedAcquisitions.class);
    Supplier<CompletableFuture<DetachedLease>> acquire =
        () -> keyed.acquire("a", false, "ann", TTL, Duration.ofHours(1), key).toCompletableFuture();
    long revoked = get(acquire.get()).token();
    get(at(0).revoke("a", revoked));

    CompletableFuture<DetachedLease> first = acquire.get();
    run(1);
    CompletableFuture<DetachedLease> second = acquire.get();
    run((int) TTL.toSeconds());

    assertThat(get(first).token()).isGreaterThan(revoked).isEqualTo(get(second).token());
  }

  @Test
  void waitersAreServedInOrder() {
    Lease holder = acquire(0, "a");
    List<CompletableFuture<Lease>> waiters =
        IntStream.of(2, 0, 1, 2).mapToObj(node -> enqueue(node, "a")).toList();
    run(20);

    for (CompletableFuture<Lease> waiter : waiters) {
      assertThat(waiter).isNotDone();
      holder.close();
      Lease next = get(waiter);
      assertThat(next.token()).isGreaterThan(holder.token());
      holder = next;
    }
  }

  @Test
  void aWaiterIsNotifiedWithoutWaitingForARenewal() {
    int leader = leaderOf("a");
    Duration hour = Duration.ofHours(1);
    Lease holder = get(at(leader).acquire("a", hour, LIMIT));
    CompletableFuture<Lease> waiter =
        at(after(leader, 1)).acquire("a", hour, LIMIT).toCompletableFuture();
    run(0.5);
    holder.close();
    get(waiter);

    assertThat(metric(after(leader, 1), "leases_renewals_total")).isZero();
  }

  @Test
  void aWaiterThatTimesOutOrCancelsLeavesTheLine() {
    Lease holder = acquire(0, "a");
    assertFails(TIMEOUT, at(1).acquire("a", TTL, Duration.ofSeconds(2)))
        .withMessageStartingWith("the lease 'a' did not become free within 2s");
    enqueue(2, "a").cancel(false);
    run(1);

    assertThat(get(at(0).status("a")).orElseThrow().waiters()).isZero();
    get(holder.release());
    assertThat(get(at(0).status("a"))).isEmpty();
  }

  @Test
  void aCancellationThatRacesWithTheGrantReleasesTheLease() {
    for (int millis = 0; millis < 400; millis += 20) {
      CompletableFuture<Lease> future = at(1).acquire("a", TTL, LIMIT).toCompletableFuture();
      ring.run(Duration.ofMillis(millis));
      if (!future.cancel(false)) {
        get(future).close();
      }
      run(1);
      assertThat(get(at(0).status("a"))).as("after %d ms", millis).isEmpty();
    }
  }

  @Test
  void aRevokedLeasePassesOnOnlyWhenItsHolderIsDone() {
    Lease holder = acquire(0, "a");
    AtomicInteger lost = new AtomicInteger();
    holder.onLost(lost::incrementAndGet);
    CompletableFuture<Lease> waiter = enqueue(1, "a");

    get(at(2).revoke("a", holder.token()));
    run(1.5);
    assertThat(lost).hasValue(1);
    assertThat(holder.isValid()).isFalse();
    assertThat(get(at(2).status("a")).orElseThrow().revoked()).isTrue();
    assertThat(waiter).isNotDone();

    assertFails(NOT_HELD, holder.release()).withMessageContaining("was lost");
    run(1);
    assertThat(waiter).isCompleted();
    assertFails(NOT_HELD, at(2).revoke("a", holder.token()));
  }

  @Test
  void aDetachedLeaseIsRenewedAndReleasedThroughAnyNode() {
    DetachedLease lease = get(at(0).acquireDetached("a", "cron on db1", TTL, Duration.ZERO));
    for (int i = 0; i < 5; i++) {
      run(3);
      assertThat(get(at(i % 3).renew("a", lease.token()))).isEqualTo(lease);
    }

    assertThat(lease.validFor()).isBetween(Duration.ofSeconds(4), Duration.ofMillis(4_500));
    assertThat(get(at(1).status("a")).orElseThrow().holder()).isEqualTo("cron on db1");
    assertFails(NOT_HELD, at(1).renew("a", lease.token() + 1));
    assertFails(NOT_HELD, at(1).release("b", lease.token()));
    get(at(2).release("a", lease.token()));
    assertFails(NOT_HELD, at(2).release("a", lease.token()));
    assertFails(NOT_HELD, at(2).renew("a", lease.token()));
  }

  @Test
  void theNodeDoesNotRenewADetachedLease() {
    DetachedLease lease = get(at(0).acquireDetached("a", "me", TTL, Duration.ZERO));
    CompletableFuture<DetachedLease> waiter =
        at(1).acquireDetached("a", "you", TTL, LIMIT).toCompletableFuture();
    run(4);
    assertThat(waiter).isNotDone();
    run(2);

    assertThat(waiter).isCompleted();
    assertFails(NOT_HELD, at(0).renew("a", lease.token()));
  }

  @Test
  void aLeaseOfANodeCannotBeReleasedByToken() {
    Lease lease = acquire(0, "a");

    assertFails(NOT_HELD, at(1).release("a", lease.token())).withMessageContaining("revoked");
    assertThat(get(at(1).tryAcquire("a", TTL))).isEmpty();
  }

  @Test
  void aPoolLeasesEachResourceOnce() {
    KringlePool pool = at(0).pool("p");
    assertFails(REFUSED, pool.acquire(TTL, LIMIT)).withMessageContaining("has no resources");
    List.of("x", "y", "y").forEach(resource -> get(pool.add(resource)));
    Lease x = get(at(1).pool("p").acquire(TTL, LIMIT));
    Lease y = get(at(2).pool("p").acquire(TTL, LIMIT));

    assertThat(List.of(x.resource(), y.resource())).containsExactly("x", "y");
    assertThat(get(pool.tryAcquire(TTL))).isEmpty();
    assertThat(get(at(0).tryAcquire("p", TTL))).isPresent();

    CompletableFuture<Lease> waiter = pool.acquire(TTL, LIMIT).toCompletableFuture();
    run(1);
    assertThat(get(pool.status("", 1)))
        .extracting(PoolStatus::size, PoolStatus::free, PoolStatus::waiters)
        .containsExactly(2, 0, 1);
    get(pool.add("z"));
    assertThat(get(waiter).resource()).isEqualTo("z");
    assertThat(get(pool.status("x", 1)).resources().get(0).lease().orElseThrow().token())
        .isEqualTo(y.token());
    assertThat(get(at(1).pools("", "", 10))).containsExactly("p");
  }

  @Test
  void aRemovedResourceStaysWithItsHolderAndIsNotLeasedAgain() {
    KringlePool pool = at(0).pool("p");
    get(pool.add("x"));
    Lease holder = get(pool.acquire(TTL, LIMIT));
    CompletableFuture<Lease> waiter = pool.acquire(TTL, LIMIT).toCompletableFuture();
    run(1);

    get(pool.remove("x"));
    get(pool.add("x"));
    get(pool.remove("x"));
    run(10);
    assertThat(holder.isValid()).isTrue();
    assertThat(get(pool.status("", 10)).resources()).singleElement().matches(x -> x.removed());

    get(holder.release());
    run(1);
    assertThat(waiter).isNotDone();
    assertThat(get(pool.status("", 10)).resources()).isEmpty();
  }

  @Test
  void leasesAreListedInPages() {
    List<String> names = IntStream.range(10, 35).mapToObj(i -> "job/" + i).toList();
    names.forEach(name -> acquire(1, name));
    acquire(0, "other");
    assertThat(enqueue(2, "job/10")).isNotDone();
    run(3);

    List<LeaseStatus> listed = new ArrayList<>(get(at(0).list("job/", "", 20)));
    listed.addAll(get(at(0).list("job/", listed.get(19).name(), 20)));

    assertThat(listed).extracting(LeaseStatus::name).isEqualTo(names);
    assertThat(listed.get(0))
        .extracting(LeaseStatus::holder, LeaseStatus::node, LeaseStatus::ttl, LeaseStatus::waiters)
        .containsExactly(ring.node(1).members().self().name(), ring.node(1).id(), TTL, 1);
    assertThat(listed.get(0).age()).isBetween(Duration.ofSeconds(3), LIMIT);
    assertThat(get(at(0).status("job/1"))).isEmpty();
  }

  @Test
  void manyLeasesCostOneRenewalPerArcAndNoWrites() {
    IntStream.range(0, 300).forEach(i -> at(0).acquire("n" + i, TTL, LIMIT));
    run(5);
    assertFails(OVERLOADED, at(0).tryAcquire("more", TTL)).withMessageContaining("max-per-node");
    double requests = metric(0, "leases_renewals_total");
    long entries = appliedEntries();
    run(10);

    int arcs = get(ring.node(0).describe()).arcs().size();
    // Six rounds per ttl; an arc with deadlines saves its clock every 4 s.
    assertThat(metric(0, "leases_renewals_total") - requests).isBetween(12.0, arcs * 13.0);
    assertThat(appliedEntries() - entries).isLessThanOrEqualTo(arcs * 3L);
    assertThat(metric(0, "leases_held")).isEqualTo(300);
  }

  private long appliedEntries() {
    return get(ring.node(0).describe()).arcs().stream().mapToLong(arc -> arc.applied()).sum();
  }

  @Test
  void anOrderlyStopNotifiesTheHolderAndReleasesAtOnce() {
    Lease holder = get(at(0).acquire("a", Duration.ofHours(1), LIMIT));
    CompletableFuture<Lease> own = enqueue(0, "a");
    CompletableFuture<Lease> waiter = enqueue(1, "a");
    List<Boolean> hadPassedOn = new ArrayList<>();
    holder.onLost(() -> hadPassedOn.add(waiter.isDone()));

    get(ring.stop(0));

    assertThat(get(waiter).isValid()).isTrue();
    assertThat(hadPassedOn).containsExactly(false);
    assertFails(CLOSED, own);
  }

  @Test
  void errorsNameInvalidArguments() {
    assertFails(INVALID, at(0).tryAcquire("a", Duration.ZERO))
        .withMessageStartingWith("the ttl must be between 1s and 24h, was 0s");
    assertFails(INVALID, at(0).tryAcquire("a", Duration.ofDays(36_500)));
    assertFails(INVALID, at(0).acquire("a", TTL, Duration.ofSeconds(-1)));
    assertFails(INVALID, at(0).tryAcquire("é".repeat(128), TTL)).withMessageContaining("255 bytes");
    assertFails(INVALID, at(0).acquireDetached("a", "", TTL, LIMIT))
        .withMessageContaining("holder");
    assertFails(INVALID, at(0).list("", "", KringleLeases.MAX_PAGE + 1));
    assertThatIllegalArgumentException().isThrownBy(() -> at(0).pool(""));
    Lease lease = acquire(0, "a");
    assertThatIllegalArgumentException().isThrownBy(() -> lease.onExpiring(TTL, () -> {}));
  }
}
