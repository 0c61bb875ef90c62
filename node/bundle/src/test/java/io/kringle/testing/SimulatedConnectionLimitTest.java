package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.MemberList;
import io.kringle.RingMember;
import io.kringle.testkit.TestSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A ring with twice as many members as a node may have connections. */
@Tag("long")
final class SimulatedConnectionLimitTest {
  private static final Duration SOON = Duration.ofMinutes(1);
  private static final int LIMIT = 16;
  private static final int NODES = 2 * LIMIT;
  private static final int KEYS = TestSize.of(LIMIT, 40);
  private static final int MESSAGES = 20;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, TestSize.of(1, 20));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void requestsAndTopicsWorkWithinTheLimitAlsoAfterACrash(long seed) {
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder()
            .nodes(NODES)
            .seed(seed)
            .set("ring.leaf-set-size", 8)
            .set("transport.max-connections", LIMIT)
            .inlineHandlers()
            .start()) {
      List<List<String>> received = subscribe(ring);
      incrementEverywhere(ring);
      publish(ring, 0);

      MemberList list = ring.get(ring.node(0).members().list(), SOON);
      assertThat(list.members()).hasSize(NODES).allMatch(it -> it.state() == RingMember.State.UP);
      assertThat(ring.get(ring.node(0).metrics(), SOON))
          .containsPattern("routing_relayed_total [1-9]");

      ring.crash(NODES - 1);
      publish(ring, MESSAGES / 2);
      incrementEverywhere(ring);

      List<String> published = IntStream.range(0, MESSAGES).mapToObj(String::valueOf).toList();
      ring.await(() -> received.stream().allMatch(texts -> texts.size() >= MESSAGES), SOON);
      assertThat(received).containsOnly(published);
      assertThat(all(ring, KEYS, key -> ring.node(0).store().increment("key " + key, 0)))
          .containsOnly(2L * (NODES - 1));
      for (int node = 0; node < NODES - 1; node++) {
        assertThat(RingInspector.connections(ring, node)).isLessThanOrEqualTo(LIMIT);
      }
    }
  }

  private static List<List<String>> subscribe(SimulatedRing<Kringle> ring) {
    List<List<String>> received = new ArrayList<>();
    all(
        ring,
        NODES - 1,
        node -> {
          List<String> texts = new ArrayList<>();
          received.add(texts);
          return ring.node(node).topics().subscribe("news", message -> texts.add(message.text()));
        });
    return received;
  }

  private static void publish(SimulatedRing<Kringle> ring, int first) {
    for (int number = first; number < first + MESSAGES / 2; number++) {
      ring.get(ring.node(number).topics().publish("news", String.valueOf(number)), SOON);
    }
  }

  /** All nodes but the last increment every key, at the same time. */
  private static void incrementEverywhere(SimulatedRing<Kringle> ring) {
    all(ring, (NODES - 1) * KEYS, n -> ring.node(n / KEYS).store().increment("key " + n % KEYS, 1));
  }

  private static <T> List<T> all(
      SimulatedRing<Kringle> ring, int count, IntFunction<CompletionStage<T>> call) {
    List<CompletionStage<T>> calls = IntStream.range(0, count).mapToObj(call).toList();
    return calls.stream().map(stage -> ring.get(stage, SOON)).toList();
  }
}
