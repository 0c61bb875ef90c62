package io.kringle.calls.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleService;
import io.kringle.ResourceRequest;
import io.kringle.testing.SimulatedRing;
import io.kringle.testing.SimulatedRingBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes stop and start under a steady load of service calls, and no call fails. */
@Tag("long")
final class RollingRestartTest {
  private static final int NODES = 4;
  private static final int SEEDS = Integer.getInteger("kringle.test.restart.seeds", 1);
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration SLOW = Duration.ofSeconds(3);
  private static final Duration TICK = Duration.ofMillis(25);

  private final List<Integer> handled = new ArrayList<>();
  private final List<CompletableFuture<Integer>> calls = new ArrayList<>();

  private static KringleService<Integer, Integer> echo(Kringle node) {
    return node.services().service("echo", Integer.class, Integer.class);
  }

  private static <T> CompletionStage<T> later(Kringle node, Duration delay, T value) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    node.clock().after(delay, () -> answer.complete(value));
    return answer;
  }

  private SimulatedRingBuilder<Kringle> ring(
      UnaryOperator<KringleService<Integer, Integer>> terms) {
    return SimulatedRing.builder()
        .nodes(NODES)
        .inlineHandlers()
        .beforeJoin(node ->
            node.services().service("slow").handleAsync((body, context) -> later(node, SLOW, body)))
        .beforeJoin(node ->
            terms
                .apply(echo(node))
                .handleAsync((number, call) -> {
                  handled.add(number);
                  return later(node, Duration.ofMillis(5), number);
                }));
  }

  /** Calls through the nodes that are not restarting until {@code end} has completed. */
  private void load(SimulatedRing<Kringle> ring, List<Integer> restarting, CompletionStage<?> end) {
    while (!end.toCompletableFuture().isDone()) {
      for (int node = 0; node < NODES; node++) {
        if (!restarting.contains(node)) {
          int number = calls.size();
          calls.add(
              echo(ring.node(node))
                  .call("key " + number, number, CallOptions.timeout("2s"))
                  .toCompletableFuture());
        }
      }
      ring.run(TICK);
    }
  }

  /** The slow request keeps each node draining for longer than the other calls wait. */
  private void restart(SimulatedRing<Kringle> ring, List<Integer> nodes) {
    List<CompletionStage<byte[]>> slow = new ArrayList<>();
    for (int node : nodes) {
      Kringle caller = ring.node((node + 1) % NODES);
      slow.add(caller.services().askId(ring.node(node).id(), "slow", new byte[1], MINUTE));
    }
    ring.run(Duration.ofMillis(200));
    for (CompletionStage<Void> stopped : nodes.stream().map(ring::stop).toList()) {
      load(ring, nodes, stopped);
    }
    slow.forEach(answer -> assertThat(ring.get(answer, MINUTE)).hasSize(1));
    nodes.forEach(ring::restart);
    nodes.forEach(node -> load(ring, nodes, ring.joined(node)));
    load(ring, List.of(), later(ring.node(0), Duration.ofMillis(500), true));
  }

  private void assertEachCallWasHandledOnce(SimulatedRing<Kringle> ring) {
    List<Integer> numbers = IntStream.range(0, calls.size()).boxed().toList();
    assertThat(calls).map(call -> ring.get(call, MINUTE)).isEqualTo(numbers);
    assertThat(handled.stream().sorted().toList()).isEqualTo(numbers);
    calls.clear();
    handled.clear();
  }

  private void restartEachNode(SimulatedRing<Kringle> ring) {
    IntStream.range(0, NODES).forEach(node -> restart(ring, List.of(node)));
    assertEachCallWasHandledOnce(ring);
  }

  @Test
  void aRollingRestartFailsNoCall() {
    ring(service -> service).forSeeds(1, SEEDS, this::restartEachNode);
  }

  @Test
  void rollingRestartFailsNoCallOfServiceWithResourceRequests() {
    ring(service -> service.needs(ResourceRequest.memory("1MB")))
        .forSeeds(1, SEEDS, this::restartEachNode);
  }

  @Test
  void rollingRestartFailsNoDeduplicatedCall() {
    ring(service -> service.deduplicated(MINUTE)).forSeeds(1, SEEDS, this::restartEachNode);
  }

  @Test
  void twoNodesMayStopAtOnce() {
    ring(service -> service)
        .forSeeds(
            1,
            SEEDS,
            ring -> {
              restart(ring, List.of(1, 2));
              restart(ring, List.of(1, 3));
              assertEachCallWasHandledOnce(ring);
            });
  }

  @Test
  void aStoppingNodeWaitsForItsOwnCalls() {
    try (SimulatedRing<Kringle> ring = ring(service -> service).nodes(2).start()) {
      CompletionStage<byte[]> answer =
          ring.node(0).services().askId(ring.node(1).id(), "slow", new byte[1], MINUTE);
      ring.get(ring.stop(0), MINUTE);
      assertThat(ring.get(answer, MINUTE)).hasSize(1);
    }
  }

  @Test
  void theLastNodeRefusesAtOnceWhileItStops() {
    try (SimulatedRing<Kringle> ring = ring(service -> service).nodes(1).start()) {
      Kringle node = ring.node(0);
      node.services().service("slow").call("key", new byte[1], CallOptions.timeout(MINUTE));
      ring.run(TICK);
      ring.stop(0);
      assertThatThrownBy(() -> ring.get(echo(node).call("key", 1, CallOptions.timeout("2s")), TICK))
          .isInstanceOfSatisfying(
              KringleException.class,
              failure -> assertThat(failure.kind()).isEqualTo(KringleException.Kind.CLOSED));
    }
  }

  @Test
  void aStopWaitsForAnOwnCallOnlyUntilItIsAnswered() {
    try (SimulatedRing<Kringle> ring = ring(service -> service).nodes(2).start()) {
      CompletionStage<byte[]> answer =
          ring.node(0).services().askId(ring.node(1).id(), "slow", new byte[1], MINUTE);
      CompletableFuture<Void> stopped = ring.stop(0).toCompletableFuture();

      ring.run(SLOW.minus(TICK));
      assertThat(stopped).isNotDone();
      assertThat(ring.get(answer, MINUTE)).hasSize(1);
      ring.run(Duration.ofSeconds(2));
      assertThat(stopped).isCompleted();
    }
  }
}
