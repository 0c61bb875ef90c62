package io.kringle.tasks.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.TaskFilter;
import io.kringle.TaskState;
import io.kringle.TaskStatus;
import io.kringle.testing.SimulatedMisses;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Later tasks do not cut the time for which an outcome is found. */
@Tag("integration")
final class OutcomeRetentionTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final int LISTED = 5;

  private final SimulatedRing<Kringle> ring =
      SimulatedRing.builder()
          .nodes(3)
          .seed(1)
          .set("tasks.max-retained", LISTED)
          .set("tasks.retention", "80m")
          .inlineHandlers()
          .start();

  @AfterEach
  void close() {
    ring.close();
  }

  private <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, MINUTE);
  }

  private KringleQueue<Integer> queue() {
    return ring.node(0).tasks().queue("reports", Integer.class);
  }

  /** Runs tasks whose result has the given length; 0 stands for none. */
  private List<String> run(int count, int length) {
    List<String> ids =
        IntStream.range(0, count).mapToObj(_ -> get(queue().enqueue(length)).id()).toList();
    var worker =
        queue()
            .workAsync(
                (size, _) ->
                    CompletableFuture.completedFuture(
                        size == 0 ? Optional.empty() : Optional.of("x".repeat(size))),
                64);
    ring.run(Duration.ofSeconds(10));
    worker.close();
    return ids;
  }

  private Optional<TaskStatus> find(String id) {
    return get(queue().find(id));
  }

  @Test
  void resultLastsForTheRetentionAndPlainSuccessForAnHour() {
    String plain = run(1, 0).getFirst();
    String withResult = run(1, 3).getFirst();
    run(4 * LISTED, 0);
    SimulatedMisses.restartCold(ring);

    ring.run(Duration.ofMinutes(55));
    assertThat(find(plain)).map(TaskStatus::state).contains(TaskState.DONE);

    ring.run(Duration.ofMinutes(20));
    assertThat(find(plain)).isEmpty();
    assertThat(find(withResult).flatMap(TaskStatus::result)).contains("\"xxx\"");

    ring.run(Duration.ofMinutes(10));
    assertThat(find(withResult)).isEmpty();
  }

  @Test
  void largeResultsAreAllFoundAndOnlyTheLatestListed() {
    List<String> ids = run(60, 60_000);

    assertThat(ids).allMatch(id -> find(id).flatMap(TaskStatus::result).isPresent());
    assertThat(get(queue().list(TaskFilter.ENDED, "", 100))).hasSize(LISTED);
  }
}
