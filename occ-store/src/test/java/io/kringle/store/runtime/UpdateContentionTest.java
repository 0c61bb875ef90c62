package io.kringle.store.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.Update;
import io.kringle.testing.SimulatedRing;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The cost and the fairness of updates when all nodes update one key without a pause. */
@Tag("long")
final class UpdateContentionTest {
  private static final String KEY = "hot";
  private static final int UPDATES = 600;
  private static final long LOCAL_NANOS = 250_000;

  private Simulation simulation;
  private int[] written;
  private int total;
  private int failures;
  private int mostAttempts;

  /** The maximums are per update. With 16 distant nodes, a round outlasts the wait for a turn. */
  @ParameterizedTest
  @CsvSource({
    "true, 3, 8, 6.8, 3.5",
    "true, 8, 1, 11.7, 3.9",
    "false, 3, 1, 12.1, 17.1",
    "false, 16, 2, 20.5, 50.7"
  })
  void contendedUpdatesAreCheapAndStarveNoNode(
      boolean isLocal, int nodes, int callers, double maxMessages, double maxMillis) {
    simulation =
        isLocal
            ? new Simulation(1, (from, to) -> LOCAL_NANOS, message -> message)
            : new Simulation(1, message -> message);
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder().nodes(nodes).inlineHandlers().startIn(simulation)) {
      ring.run(Duration.ofSeconds(30));
      written = new int[nodes];
      long messages = simulation.messages();
      long start = simulation.now();

      for (int caller = 0; caller < nodes * callers; caller++) {
        update(ring.node(caller % nodes), caller % nodes);
      }
      ring.await(() -> total + failures >= UPDATES, Duration.ofMinutes(2));

      double messagesEach = (simulation.messages() - messages) / (double) total;
      double millisEach = (simulation.now() - start) / 1e6 / total;
      assertThat(failures).isZero();
      assertThat(mostAttempts).isLessThanOrEqualTo(3);
      assertThat(Arrays.stream(written).min().orElseThrow()).isGreaterThan(total / nodes / 4);
      assertThat(messagesEach).isLessThanOrEqualTo(maxMessages);
      assertThat(millisEach).isLessThanOrEqualTo(maxMillis);
    }
  }

  private void update(Kringle node, int number) {
    AtomicInteger attempts = new AtomicInteger();
    node.store()
        .update(KEY, current -> next(current, attempts))
        .whenComplete((result, failure) -> {
          if (failure == null) {
            total++;
            written[number]++;
            mostAttempts = Math.max(mostAttempts, attempts.get());

          } else {
            failures++;
          }
          if (total + failures < UPDATES) {
            update(node, number);
          }
        });
  }

  private static Update<byte[]> next(Optional<byte[]> current, AtomicInteger attempts) {
    attempts.incrementAndGet();
    return Update.set(new byte[] {(byte) (current.map(value -> value[0]).orElse((byte) 0) + 1)});
  }
}
