package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.KringleLeases;
import io.kringle.KringleQueue;
import io.kringle.Lease;
import io.kringle.TaskOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that a caller who stops waiting leaves no resource behind. */
final class AbandonedResultsTest {
  private static final Duration TTL = Duration.ofMinutes(10);
  private static final Duration SETTLE = Duration.ofSeconds(10);

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start();

  @AfterEach
  void close() {
    ring.close();
  }

  private static void abandon(KringleFuture<?> future) {
    assertThat(future.toCompletableFuture().cancel(false)).isTrue();
  }

  @Test
  void theRetryOfATaskThatTimedOutWhileWaitingGetsTheLease() {
    Lease holder = ring.node(0).leases().acquire("a", TTL, SETTLE).await();
    Kringle worker = ring.node(1);
    KringleQueue<String> queue = worker.tasks().queue("jobs", String.class);
    List<String> events = new ArrayList<>();
    queue.work(task -> {
      events.add("waits");
      try (Lease lease = worker.leases().acquire("a", TTL, KringleLeases.FOREVER).await()) {
        events.add("holds " + lease.name());
      }
    });
    queue.enqueue("job", TaskOptions.DEFAULT.timeout("2s")).await();
    ring.await(() -> events.size() == 2, TTL);

    holder.close();
    ring.run(Duration.ofSeconds(1));

    assertThat(events).containsExactly("waits", "waits", "holds a");
    assertThat(worker.leases().status("a").await()).isEmpty();
  }

  @Test
  void anAbandonedSubscriptionMembershipOrWatchReceivesNothing() {
    List<Object> stray = new ArrayList<>();
    List<Object> consumed = new ArrayList<>();
    abandon(ring.node(0).topics().subscribe("news", stray::add));
    abandon(ring.node(0).topics().join("news", "readers", stray::add, GroupOptions.DEFAULT));
    abandon(ring.node(0).store().watch("key", stray::add));
    ring.node(1).topics().join("news", "readers", consumed::add, GroupOptions.DEFAULT).await();
    ring.run(SETTLE);

    for (int i = 0; i < 10; i++) {
      ring.node(2).topics().publish("news", "message").await();
    }
    ring.node(2).store().put("key", "value").await();
    ring.run(SETTLE);

    assertThat(stray).isEmpty();
    assertThat(consumed).hasSize(10);
  }
}
