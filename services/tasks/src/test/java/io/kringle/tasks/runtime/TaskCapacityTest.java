package io.kringle.tasks.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.ResourceRequest;
import io.kringle.TaskOptions;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tasks that need room, on nodes with one processor each. */
class TaskCapacityTest {
  private static final TaskOptions ONE_ATTEMPT = TaskOptions.DEFAULT.maxAttempts(1);
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final SimulatedRing<Kringle> ring =
      SimulatedRing.builder()
          .nodes(3)
          .seed(7)
          .set("capacity.cpu", "1")
          .service(node -> node)
          .start();

  /** Queue and node of each task that has begun. */
  private final List<String> begun = new ArrayList<>();

  private final int[] running = new int[3];
  private int maxAtOneNode;

  @AfterEach
  void close() {
    ring.close();
  }

  private KringleQueue<Integer> queue(int node, String name) {
    return ring.node(node).tasks().queue(name, Integer.class);
  }

  /** A task says how many seconds it takes. */
  private void work(int node, String name, ResourceRequest need) {
    queue(node, name)
        .needs(need)
        .workAsync(
            (seconds, run) -> {
              begun.add(name + " at " + node);
              maxAtOneNode = Math.max(maxAtOneNode, ++running[node]);
              CompletableFuture<Optional<?>> done = new CompletableFuture<>();
              ring.node(node)
                  .clock()
                  .after(
                      Duration.ofSeconds(seconds),
                      () -> {
                        running[node]--;
                        done.complete(Optional.empty());
                      });
              return done;
            },
            16);
  }

  private void add(String name, int count, int seconds) {
    for (int i = 0; i < count; i++) {
      ring.get(queue(0, name).enqueue(seconds, ONE_ATTEMPT), SECOND.multipliedBy(10));
    }
  }

  @Test
  @Tag("integration")
  void twoQueuesTakeTurnsAndLoseNoAttempt() {
    add("a", 10, 3);
    add("b", 10, 3);
    work(0, "a", ResourceRequest.cpu(1));
    work(0, "b", ResourceRequest.cpu(0.75));
    ring.run(SECOND.multipliedBy(70));

    assertThat(maxAtOneNode).isEqualTo(1);
    assertThat(begun).hasSize(20);
    assertThat(begun.subList(0, 10)).filteredOn("a at 0"::equals).hasSizeBetween(4, 6);
    assertThat(
            ring.node(0)
                .meters()
                .get("kringle.capacity.used")
                .tag("resource", "cpu")
                .gauge()
                .value())
        .isZero();
  }

  @Test
  void aTaskFindsTheNodeThatHasRoom() {
    for (int node = 0; node < 2; node++) {
      work(node, "long", ResourceRequest.cpu(1));
      work(node, "short", ResourceRequest.cpu(1));
    }
    add("long", 2, 100);
    ring.run(SECOND);
    work(2, "short", ResourceRequest.cpu(1));
    add("short", 1, 1);
    ring.run(SECOND);

    assertThat(begun).containsExactlyInAnyOrder("long at 0", "long at 1", "short at 2");
  }

  @Test
  void startingWorkerFailsOnNodeWithoutRequiredResource() {
    assertThatThrownBy(() -> work(0, "render", ResourceRequest.of("gpu", 1)))
        .hasMessageContaining("more of the resource 'gpu' than this node has");
  }

  @Test
  void queueStopsReservingCapacityOnceItsTaskRanElsewhere() {
    work(0, "small", ResourceRequest.cpu(0.5));
    work(0, "large", ResourceRequest.cpu(1));
    add("small", 1, 100);
    add("large", 1, 1);
    ring.run(SECOND);
    work(1, "large", ResourceRequest.cpu(1));
    add("small", 1, 1);
    ring.run(SECOND.multipliedBy(4));

    assertThat(begun).containsExactly("small at 0", "large at 1", "small at 0");
  }
}
