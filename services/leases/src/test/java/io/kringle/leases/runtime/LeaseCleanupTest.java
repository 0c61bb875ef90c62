package io.kringle.leases.runtime;

import static io.kringle.KringleException.Kind.OUTCOME_UNKNOWN;
import static io.kringle.KringleException.Kind.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.DetachedLease;
import io.kringle.KringleFuture;
import io.kringle.KringleLeases;
import io.kringle.KringlePool;
import io.kringle.Lease;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
class LeaseCleanupTest extends LeaseRing {
  private static final Duration LONG = Duration.ofMinutes(10);
  private static final Duration SOON = Duration.ofSeconds(2);

  private void isolate(int node) {
    ring.partition(
        List.of(node), IntStream.range(0, ring.size()).filter(i -> i != node).boxed().toList());
  }

  @ParameterizedTest
  @CsvSource({"8, false", "8, true", "60, false"})
  void waiterThatTimesOutDuringOutageDoesNotBlockLease(int seconds, boolean leaderChanges) {
    start(5);
    int leader = leaderOf("a");
    Lease holder = get(at(after(leader, 1)).acquire("a", LONG, LIMIT));
    KringleFuture<Lease> waiter = at(after(leader, 2)).acquire("a", LONG, SOON);
    run(1);
    isolate(after(leader, 2));
    run(seconds);
    assertFails(TIMEOUT, waiter);
    get(holder.release());
    if (leaderChanges) {
      get(ring.stop(leader));
    }

    ring.heal();

    assertThat(get(at(after(leader, 3)).acquire("a", LONG, SOON)).isValid()).isTrue();
  }

  @Test
  void releasesDuringAnOutageTakeEffectAfterIt() {
    start(3);
    int leader = leaderOf("a");
    int node = after(leader, 1);
    Lease attached = get(at(node).acquire("a", LONG, LIMIT));
    DetachedLease detached = get(at(node).acquireDetached("b", "script", LONG, LIMIT));
    isolate(node);
    KringleFuture<Void> first = attached.release();
    KringleFuture<Void> second = at(node).release("b", detached.token());
    run(8);
    assertFails(OUTCOME_UNKNOWN, first);
    assertFails(OUTCOME_UNKNOWN, second);

    ring.heal();
    run(2);

    assertThat(get(at(leader).list("", "", 10))).isEmpty();
  }

  @Test
  void cancellationsLeaveNothingBehindOnAnUnreliableNetwork() {
    start(3);
    ring.lose(0.2);
    ring.duplicate(0.3);
    ring.reorder(0.5);
    for (int i = 0; i < 60; i++) {
      var future = at(i % 3).acquire("name " + i % 20, LONG, LIMIT).toCompletableFuture();
      ring.run(Duration.ofMillis(i));
      if (!future.cancel(false)) {
        get(future).close();
      }
    }
    ring.lose(0);
    run(10);

    assertThat(get(at(0).list("", "", 100))).isEmpty();
  }

  @Test
  void anExpiredAwaitLeavesTheLineOfAPool() {
    start(3);
    KringlePool pool = at(1).pool("p");
    get(pool.add("only"));
    Lease holder = get(pool.acquire(LONG, LIMIT));

    assertThatThrownBy(
            () -> pool.acquireDetached("script", LONG, KringleLeases.FOREVER).await(SOON))
        .hasFieldOrPropertyWithValue("kind", TIMEOUT);
    run(1);

    assertThat(get(pool.status("", 1)).waiters()).isZero();
    get(holder.release());
    assertThat(get(pool.tryAcquire(LONG))).isPresent();
  }
}
