package io.kringle.store.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleMap;
import io.kringle.KringleStore;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Increments through the Java API. */
final class CountersTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final int IN_FLIGHT = 64;

  private static KringleException.Kind refusal(
      SimulatedRing<Kringle> ring, String value, long delta) {
    KringleStore store = ring.node(0).store();
    long version = ring.get(store.put("n", value), MINUTE).version();
    Throwable failure =
        ring.get(store.increment("n", delta).handle((sum, thrown) -> thrown), MINUTE);
    assertThat(ring.get(store.get("n"), MINUTE).version()).isEqualTo(version);
    return ((KringleException) failure).kind();
  }

  @Test
  void overflowAndNonNumbersAreRefused() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      for (String value :
          List.of("", "abc", "1.0", "1 ", "\u0663", "9223372036854775808", "0".repeat(21))) {
        assertThat(refusal(ring, value, 1)).as(value).isEqualTo(KringleException.Kind.NOT_A_NUMBER);
      }
      assertThat(refusal(ring, "" + Long.MAX_VALUE, 1)).isEqualTo(KringleException.Kind.OVERFLOW);
      assertThat(refusal(ring, "" + Long.MIN_VALUE, -1)).isEqualTo(KringleException.Kind.OVERFLOW);
      assertThat(ring.get(ring.node(0).store().increment("n", Long.MAX_VALUE), MINUTE))
          .isEqualTo(-1);
    }
  }

  @Test
  void anIncrementKeepsTheExpiryAndThenStartsFromZero() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      KringleStore store = ring.node(0).store();
      ring.get(store.put("n", "40", MINUTE), MINUTE);
      ring.run(Duration.ofSeconds(50));
      assertThat(ring.get(store.increment("n", 2), MINUTE)).isEqualTo(42);
      ring.run(Duration.ofSeconds(11));
      assertThat(ring.get(store.increment("n", -2), MINUTE)).isEqualTo(-2);
      assertThat(ring.get(store.get("n"), MINUTE).timeToLive()).isEmpty();
    }
  }

  @Test
  void aTimeToLiveAppliesOnlyToTheIncrementThatCreatesTheCounter() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      KringleMap<Long> hits = ring.node(0).store().map("hits", Long.class);
      for (int window = 0; window < 2; window++) {
        assertThat(hits.increment("ada", 1, MINUTE).await()).isOne();
        ring.run(Duration.ofSeconds(59));
        assertThat(hits.increment("ada", 1, MINUTE).await()).isEqualTo(2);
        ring.run(Duration.ofSeconds(1));
      }
      assertThat(hits.get("ada").await()).isEmpty();

      hits.increment("ada", 1).await();
      hits.increment("ada", 1, MINUTE).await();
      assertThat(hits.getEntry("ada").await().timeToLive()).isEmpty();
    }
  }

  @Test
  void aTimeToLiveOutOfRangeIsInvalidAndCountsNothing() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      KringleStore store = ring.node(0).store();
      for (Duration wrong : List.of(Duration.ZERO, MINUTE.negated(), Duration.ofDays(40_000))) {
        assertThatThrownBy(store.increment("n", 1, wrong)::await)
            .hasFieldOrPropertyWithValue("kind", KringleException.Kind.INVALID);
      }
      assertThat(store.get("n").await().version()).isZero();
    }
  }

  /** Node 0 sends; each other node crashes in turn, so that most seeds lose the key's leader. */
  @Test
  @Tag("integration")
  void eachIncrementInFlightDuringACrashGetsItsOwnSum() {
    SimulatedRing.builder()
        .nodes(3)
        .forSeeds(
            1,
            4,
            ring -> {
              KringleStore store = ring.node(0).store();
              List<Long> sums = new ArrayList<>();
              for (int victim = 1; victim <= 2; victim++) {
                ring.run(MINUTE);
                sums.add(ring.get(store.increment("n", 1), MINUTE));
                List<CompletionStage<Long>> burst = new ArrayList<>();
                for (int i = 0; i < IN_FLIGHT; i++) {
                  burst.add(store.increment("n", 1));
                }
                // The increments commit, but their responses are lost.
                ring.cut(victim, 0);
                ring.run(Duration.ofMillis(300));
                ring.crash(victim);
                burst.forEach(increment -> sums.add(ring.get(increment, MINUTE)));
                ring.heal();
                ring.restart(victim);
              }
              assertThat(sums)
                  .containsExactlyInAnyOrderElementsOf(
                      LongStream.rangeClosed(1, sums.size()).boxed().toList());
            });
  }

  @Test
  void concurrentIncrementsDoNotWaitForEachOther() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start()) {
      KringleStore store = ring.node(0).store();
      ring.run(MINUTE);
      ring.get(store.increment("n", 1), MINUTE);
      Duration start = ring.now();
      ring.get(store.increment("n", 1), MINUTE);
      Duration one = ring.now().minus(start);
      List<CompletionStage<Long>> burst = new ArrayList<>();
      for (int i = 0; i < IN_FLIGHT; i++) {
        burst.add(store.increment("n", 1));
      }
      burst.forEach(increment -> ring.get(increment, MINUTE));
      assertThat(ring.now().minus(start)).isLessThan(one.multipliedBy(IN_FLIGHT / 8));
    }
  }
}
