package io.kringle.sagas.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleSaga;
import io.kringle.NonRetryableException;
import io.kringle.SagaState;
import io.kringle.SagaStatus;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sagas outlive the leader of their collection. Each member crashes once, so one is that leader.
 */
final class SagaFailoverTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final List<String> calls = new CopyOnWriteArrayList<>();

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void sagasContinueAfterACrashWithoutRepeatingAStep(int crashed) {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(1).start()) {
      Kringle survivor = ring.node((crashed + 1) % 3);
      survivor
          .sagas()
          .define("trip", String.class)
          .step("flight", (traveller, saga) -> calls.add("flight " + traveller))
          .compensate((traveller, saga) -> calls.add("cancel " + traveller))
          .step(
              "hotel",
              (traveller, saga) -> {
                calls.add("hotel " + traveller);
                survivor.clock().sleep(Duration.ofSeconds(2));
                if (traveller.equals("bob")) {
                  throw new NonRetryableException("sold out");
                }
              })
          .register();
      KringleSaga<String> trips = survivor.sagas().saga("trip", String.class);
      List.of("ada", "bob").forEach(id -> ring.get(trips.start(id, id), MINUTE));
      ring.await(() -> calls.containsAll(List.of("hotel ada", "hotel bob")), MINUTE);

      ring.crash(crashed);

      SagaStatus ada = ring.get(trips.outcome("ada", MINUTE), MINUTE.multipliedBy(2));
      SagaStatus bob = ring.get(trips.outcome("bob", MINUTE), MINUTE.multipliedBy(2));
      assertThat(ada.state()).isEqualTo(SagaState.COMPLETED);
      assertThat(bob.state()).isEqualTo(SagaState.COMPENSATED);
      assertThat(ring.get(trips.start("ada", "ada"), MINUTE)).as("started again").isFalse();
      assertThat(calls)
          .containsExactlyInAnyOrder(
              "flight ada", "flight bob", "hotel ada", "hotel bob", "cancel bob");
    }
  }
}
