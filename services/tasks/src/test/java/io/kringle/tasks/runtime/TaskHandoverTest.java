package io.kringle.tasks.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EnqueuedTask;
import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.TaskContext;
import io.kringle.testing.SimulatedRing;
import io.kringle.testkit.TestSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes that are stopped and started again one after the other, while each of them runs tasks. */
@Tag("long")
final class TaskHandoverTest {
  private static final int NODES = 5;
  private static final Duration FORMED = Duration.ofSeconds(20);
  private static final Duration BEAT = Duration.ofMillis(10);

  /** A leader that goes in order is followed by then. */
  private static final Duration TAKEOVER = Duration.ofSeconds(1);

  private final List<CompletionStage<EnqueuedTask>> added = new ArrayList<>();
  private final List<Begun> begun = new ArrayList<>();

  /** An attempt, and how long after its task was added. */
  private record Begun(TaskContext run, Duration waited) {}

  private static KringleQueue<Long> queue(Kringle node) {
    return node.tasks().queue("loaves", Long.class);
  }

  /** Runs tasks, 50 ms each; they have the time at which they were added. */
  private Kringle work(Kringle node) {
    queue(node)
        .workAsync(
            (added, run) -> {
              begun.add(new Begun(run, Duration.ofNanos(node.clock().nanos() - added)));
              CompletableFuture<Optional<?>> done = new CompletableFuture<>();
              node.clock().after(Duration.ofMillis(50), () -> done.complete(Optional.empty()));
              return done;
            },
            KringleQueue.DEFAULT_CONCURRENCY);
    return node;
  }

  /** Lets time pass, while a node adds 100 tasks a second. */
  private void add(SimulatedRing<Kringle> ring, int node, Duration time) {
    for (long end = ring.now().plus(time).toNanos(); ring.now().toNanos() < end; ring.run(BEAT)) {
      added.add(queue(ring.node(node)).enqueue(ring.now().toNanos()));
    }
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, TestSize.of(1, 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachTaskIsRunOnceAndNoneWaitsForANodeThatWent(long seed) {
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder().nodes(NODES).seed(seed).service(this::work).start()) {
      ring.run(FORMED);
      for (int node = 0; node < NODES; node++) {
        int other = (node + 1) % NODES;
        CompletionStage<Void> stopped = ring.stop(node);
        add(ring, other, Duration.ofSeconds(2));
        assertThat(stopped).isCompleted();
        ring.restart(node);
        add(ring, other, Duration.ofSeconds(3));
      }
      ring.run(Duration.ofSeconds(10));
    }
    assertThat(added).allMatch(task -> !task.toCompletableFuture().isCompletedExceptionally());
    assertThat(begun.stream().filter(each -> each.run().attempt() > 1)).isEmpty();
    assertThat(begun).hasSize(added.size());
    assertThat(begun.stream().filter(each -> each.waited().compareTo(TAKEOVER) > 0)).isEmpty();
  }
}
