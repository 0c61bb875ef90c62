package io.kringle.leases.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleLeases;
import io.kringle.Lease;
import io.kringle.SingletonOptions;
import io.kringle.SingletonSlot;
import io.kringle.node.ProtocolCrash;
import io.kringle.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class LeaseRestartTest {

  private static final Duration TTL = Duration.ofHours(1);

  @Test
  void aLeaseSurvivesAnInternalRestartOfItsNode(@TempDir Path data) {
    try (Kringle node = Kringle.builder().data(data).startAndWait()) {
      KringleLeases leases = node.leases();
      Lease lease = leases.acquire("a", TTL, Await.LIMIT).await();
      leases.acquire("b", TTL, Await.LIMIT).await();
      KringleFuture<Lease> waiter = leases.acquire("b", TTL, KringleLeases.FOREVER);
      Await.await().until(() -> leases.status("b").await().orElseThrow().waiters() == 1);

      ProtocolCrash.of(node);

      assertThat(waiter.handle((none, failure) -> failure).await(Await.LIMIT))
          .isInstanceOfSatisfying(
              KringleException.class,
              failure ->
                  assertThat(failure.kind()).isEqualTo(KringleException.Kind.OUTCOME_UNKNOWN));
      AtomicReference<Duration> previous = new AtomicReference<>(lease.remaining());
      // The remaining time rises only with a renewal.
      Await.await()
          .until(() -> {
            Duration left = lease.remaining();
            return left.compareTo(previous.getAndSet(left)) > 0;
          });
      assertThat(leases.tryAcquire("a", TTL).await()).isEmpty();
      Await.await().until(() -> leases.status("b").await().orElseThrow().waiters() == 0);
      lease.release().await();
      assertThat(leases.tryAcquire("a", TTL).await()).isPresent();
    }
  }

  @Test
  void aSingletonKeepsItsInstanceAndItsOfferThroughARestart(@TempDir Path data) {
    try (Kringle node = Kringle.builder().data(data).startAndWait()) {
      List<SingletonSlot> slots = new CopyOnWriteArrayList<>();
      node.singletons()
          .run(
              "job",
              1,
              SingletonOptions.DEFAULT.withTtl(TTL),
              slot -> {
                slots.add(slot);
                return () -> {};
              });
      Await.await().until(() -> slots.size() == 1);

      ProtocolCrash.of(node);

      node.singletons().list("", "", 1).await();
      assertThat(slots.get(0).isValid()).isTrue();
      slots.get(0).fail(new IllegalStateException("planted"));
      Await.await().until(() -> slots.size() == 2);
    }
  }
}
