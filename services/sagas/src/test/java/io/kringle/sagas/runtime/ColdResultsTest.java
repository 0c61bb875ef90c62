package io.kringle.sagas.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleSaga;
import io.kringle.testing.SimulatedMisses;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ColdResultsTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @Test
  void aSagaWhoseTaskNeverReportsEndsWithoutBlockingOnItsResults() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).seed(1).start()) {
      ring.run(Duration.ofSeconds(5));
      SimulatedMisses.restartCold(ring);
      ring.run(Duration.ofSeconds(10));
      KringleSaga<String> never = ring.node(0).sagas().saga("undefined", String.class);
      ring.get(never.start("1", ""), LIMIT);
      ring.node(0)
          .sagas()
          .define("trip", String.class)
          .stepWithResult("flight", (input, saga) -> 7)
          .step("hotel", (input, saga) -> never.outcome("1", LIMIT).await())
          .timeout(Duration.ofSeconds(10))
          .maxAttempts(1)
          .register();
      KringleSaga<String> trips = ring.node(0).sagas().saga("trip", String.class);
      ring.get(trips.start("1", "ada"), LIMIT);
      // The polls for the outcome load the results too, so none may come just before the end.
      ring.run(Duration.ofSeconds(1));
      long readsAtStart = SimulatedMisses.blockingReads(ring);

      assertThat(ring.get(trips.outcome("1", LIMIT), LIMIT).failure()).contains("timed out");
      assertThat(SimulatedMisses.blockingReads(ring)).isEqualTo(readsAtStart);
    }
  }
}
