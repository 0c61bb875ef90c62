package io.kringle.calls.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A service that never responds takes half of each limit that it shares with other services. */
class SharedLimitsTest {
  private static final CallOptions PATIENT = CallOptions.timeout("1m");

  @ParameterizedTest
  @CsvSource({
    "max-calls, 20, 1",
    "handlers.requests, 20, 1",
    "handlers.request-bytes, 205000, 1",
    "handlers.request-bytes, 205000, 4"
  })
  void aStuckServiceLeavesRoomForOthers(String setting, int limit, int callerCount) {
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder()
            .nodes(1)
            .seed(3)
            .set(setting, limit)
            .service(node -> node)
            .start()) {
      List<Kringle> callers = new ArrayList<>();
      for (int i = 0; i < callerCount; i++) {
        callers.add(ring.joined(ring.addClient()).await());
      }
      ring.node(0).services().service("other").handle(request -> request);
      ring.node(0)
          .services()
          .service("stuck")
          .handleAsync((request, call) -> new CompletableFuture<>());
      byte[] request = new byte[10_000];
      List<KringleException.Kind> failures = new ArrayList<>();

      for (int i = 0; i < 40; i++) {
        callers
            .get(i % callerCount)
            .services()
            .service("stuck")
            .call("key", request, PATIENT)
            .whenComplete((answer, failure) -> failures.add(((KringleException) failure).kind()));
      }
      ring.run(Duration.ofSeconds(1));

      assertThat(failures).hasSize(30).containsOnly(KringleException.Kind.OVERLOADED);
      assertThat(callers.get(0).services().service("other").call("key", request, PATIENT).await())
          .isEqualTo(request);
    }
  }
}
