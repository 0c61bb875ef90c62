package io.kringle.sagas.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleException.Kind;
import io.kringle.KringleSaga;
import io.kringle.SagaState;
import io.kringle.SagaStatus;
import io.kringle.node.spi.ApiFailures;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Callers that wait for a saga which no node defines yet. */
final class OutcomeWaitsTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration MOMENT = Duration.ofMillis(300);
  private static final int MAX_CALLS = 200;

  private final SimulatedRing<Kringle> ring =
      SimulatedRing.builder().nodes(1).set("max-calls", MAX_CALLS).start();
  private final KringleSaga<String> trips = ring.node(0).sagas().saga("trip", String.class);

  @BeforeEach
  void start() {
    ring.get(trips.start("id", "input"), HOUR);
  }

  @AfterEach
  void close() {
    ring.close();
  }

  private List<CompletableFuture<SagaStatus>> await(int count, Duration timeout) {
    List<CompletableFuture<SagaStatus>> waits =
        Stream.generate(() -> trips.outcome("id", timeout).toCompletableFuture())
            .limit(count)
            .toList();
    ring.run(MOMENT);
    return waits;
  }

  private static Stream<Kind> failures(List<CompletableFuture<SagaStatus>> waits) {
    return waits.stream()
        .filter(CompletableFuture::isCompletedExceptionally)
        .map(wait -> wait.handle((status, thrown) -> ApiFailures.of(thrown).kind()).join());
  }

  private void assertAllPlacesAreFree() {
    List<CompletableFuture<SagaStatus>> waits = await(MAX_CALLS / 2, HOUR);
    assertThat(waits).noneMatch(CompletableFuture::isDone);
    ring.node(0).sagas().define("trip", String.class).step("step", (in, saga) -> {}).register();
    assertThat(waits).allMatch(wait -> ring.get(wait, HOUR).state() == SagaState.COMPLETED);
  }

  @Test
  void waitsLeaveHalfOfTheCallsToOthersAndTheExcessIsRejectedEarly() {
    assertThat(failures(await(MAX_CALLS, HOUR)))
        .hasSize(MAX_CALLS / 2)
        .containsOnly(Kind.OVERLOADED);
    ring.get(trips.find("id"), MOMENT);
  }

  @Test
  void aCancelledWaitFreesItsPlace() {
    for (int round = 0; round < 2; round++) {
      await(MAX_CALLS / 2, HOUR).forEach(wait -> wait.cancel(false));
      ring.run(Duration.ofMillis(1));
    }

    assertAllPlacesAreFree();
  }

  @Test
  void anExpiredWaitFreesItsPlace() {
    assertThat(failures(await(MAX_CALLS / 2, MOMENT.minusMillis(50))))
        .hasSize(MAX_CALLS / 2)
        .containsOnly(Kind.TIMEOUT);

    assertAllPlacesAreFree();
  }
}
