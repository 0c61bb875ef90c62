package io.kringle.sagas.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleSaga;
import io.kringle.SagaState;
import io.kringle.testing.SimulatedMisses;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.EnumSet;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A new leader serves finished sagas that are on disk, and no read blocks its node. */
final class ColdSagasTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int SAGAS = 10;

  private final SimulatedRing<Kringle> ring =
      SimulatedRing.builder()
          .nodes(3)
          .seed(1)
          .set("sagas.retention", "2m")
          .inlineHandlers()
          .start();
  private long readsAtStart;

  @BeforeEach
  void finishSagasAndRestart() {
    ring.node(0)
        .sagas()
        .define("trip", String.class)
        .stepWithResult("flight", (input, saga) -> 7)
        .register();
    for (int i = 0; i < SAGAS; i++) {
      get(trips().start("trip-" + i, "ada"));
      get(trips().outcome("trip-" + i, LIMIT));
    }
    SimulatedMisses.restartCold(ring);
    readsAtStart = SimulatedMisses.blockingReads(ring);
    ring.run(Duration.ofSeconds(30));
  }

  @AfterEach
  void checkThatNoReadHasBlocked() {
    assertThat(SimulatedMisses.blockingReads(ring)).isEqualTo(readsAtStart);
    ring.close();
  }

  @Test
  void sagasAreListed() {
    assertThat(get(trips().list(EnumSet.allOf(SagaState.class), "trip-1", 5))).hasSize(5);
  }

  @Test
  void theResultsOfStepsAreRead() {
    assertThat(get(trips().find("trip-3")).orElseThrow().steps().get(0).result()).contains("7");
  }

  @Test
  void oldSagasAreRemoved() {
    ring.run(Duration.ofMinutes(2));

    assertThat(get(trips().list(EnumSet.allOf(SagaState.class), "", SAGAS))).isEmpty();
  }

  private KringleSaga<String> trips() {
    return ring.node(0).sagas().saga("trip", String.class);
  }

  private <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, LIMIT);
  }
}
