package io.kringle.tasks.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A pause that is shorter than the worker's lease costs a task no attempt. */
@Tag("integration")
final class PausedServerTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @ParameterizedTest
  @CsvSource({"0, 400", "0, 900", "1, 400", "1, 900", "2, 400", "2, 900"})
  void taskSurvivesPauseOfItsWorkersNode(int worker, int afterMillis) {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).inlineHandlers().start()) {
      ring.run(Duration.ofSeconds(10));
      List<String> attempts = new ArrayList<>();
      KringleQueue<String> queue = ring.node(worker).tasks().queue("jobs", String.class);
      queue.workAsync(
          (task, context) -> {
            attempts.add(task);
            return new CompletableFuture<>();
          },
          2);
      ring.get(queue.enqueue("long"), LIMIT);
      ring.run(Duration.ofMillis(afterMillis));

      ring.pause(worker, Duration.ofMillis(3_500));
      ring.run(Duration.ofSeconds(15));

      assertThat(attempts).containsExactly("long");
    }
  }
}
