package io.kringle.leases.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleClock;
import io.kringle.Lease;
import io.kringle.SingletonOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class LeaseStopTest extends LeaseRing {
  private static final Duration LONG = Duration.ofSeconds(90);

  private final List<Duration> notices = new ArrayList<>();
  private Lease holder;
  private KringleClock clock;
  private CompletableFuture<Duration> passedOn;

  @BeforeEach
  void holdWhileAnotherNodeWaits() {
    start(4);
    holder = get(at(0).acquire("a", LONG, LIMIT));
    clock = ring.node(0).clock();
    passedOn = enqueue(1, "a").thenApply(next -> ring.now());
  }

  private Duration noticeGiven() {
    Duration end = ring.get(passedOn, LONG.multipliedBy(2));
    assertThat(notices).hasSize(1);
    return end.minus(notices.get(0));
  }

  @Test
  void stoppingNodeHandsLeaseOverAfterNoticePeriod() {
    holder.onExpiring(Duration.ofSeconds(10), () -> notices.add(ring.now()));

    get(ring.stop(0));

    assertThat(noticeGiven()).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(13));
  }

  @Test
  void leavingNodeHonoursNoticePeriod() {
    holder.onExpiring(Duration.ofSeconds(5), () -> notices.add(ring.now()));

    get(ring.leave(0));

    assertThat(noticeGiven()).isBetween(Duration.ofSeconds(5), Duration.ofSeconds(8));
  }

  @Test
  void theLeasePassesOnAsSoonAsItsHolderClosesIt() {
    holder.onExpiring(
        Duration.ofSeconds(30),
        () -> {
          clock.sleep(Duration.ofSeconds(2));
          assertThat(holder.isValid()).isTrue();
          notices.add(ring.now());
          holder.close();
        });

    ring.get(ring.stop(0), Duration.ofSeconds(6));

    assertThat(noticeGiven()).isBetween(Duration.ZERO, Duration.ofSeconds(2));
  }

  @Test
  void leaseExpiresIfNoticePeriodOutlastsStopTimeout() {
    holder.onExpiring(Duration.ofSeconds(30), () -> notices.add(ring.now()));

    ring.get(ring.stop(0), Duration.ofSeconds(15));

    assertThat(holder.isValid()).isFalse();
    assertThat(noticeGiven()).isGreaterThan(Duration.ofSeconds(30));
  }

  @Test
  void hangingExpiryCallbackDelaysStopOnlyBriefly() {
    holder.onLost(() -> {
      notices.add(ring.now());
      clock.sleep(Duration.ofDays(1));
    });

    ring.get(ring.stop(0), Duration.ofSeconds(5));

    assertThat(noticeGiven()).isGreaterThan(Duration.ofSeconds(60));
  }

  @Test
  void aSingletonThatDoesNotCloseKeepsItsSlotUntilItExpires() {
    CompletableFuture<Void> never =
        at(2).acquire("a", LONG, LONG).thenRun(() -> {}).toCompletableFuture();
    SingletonOptions options = SingletonOptions.DEFAULT.withTtl(Duration.ofSeconds(15));
    ring.node(0).singletons().run("job", 1, options, slot -> never::join);
    run(1);
    List<Long> successors = new ArrayList<>();
    ring.node(1)
        .singletons()
        .run(
            "job",
            1,
            options,
            slot -> {
              successors.add(slot.token());
              return () -> {};
            });

    get(ring.stop(0));
    run(5);
    assertThat(successors).isEmpty();

    run(15);
    assertThat(successors).hasSize(1);
  }
}
