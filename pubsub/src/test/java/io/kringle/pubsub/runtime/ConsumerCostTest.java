package io.kringle.pubsub.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.SubscribeOptions;
import io.kringle.TopicHandler;
import io.kringle.TopicStatus;
import io.kringle.replication.ArcStatus;
import io.kringle.testing.RingInspector;
import io.kringle.testing.SimulatedRing;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The network messages, log entries and time that consumers need to work off a backlog. */
final class ConsumerCostTest {
  private static final String TOPIC = "jobs";
  private static final int NODES = 5;
  private static final int BACKLOG = 1_000;
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final Simulation simulation = new Simulation(1, message -> message);
  private int handled;

  /** No members stand for a durable subscription. The maximums are per 1 000 messages. */
  @ParameterizedTest
  @CsvSource({"0, 0, 80, 5, 120", "1, 1, 1600, 60, 2000", "3, 16, 600, 15, 300"})
  @Tag("integration")
  void aBacklogIsDeliveredAndCommittedCheaply(
      int members, int concurrency, long maxMessages, long maxEntries, long maxMillis) {
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder().nodes(NODES).inlineHandlers().startIn(simulation)) {
      ring.run(Duration.ofSeconds(30));
      IntStream.range(0, BACKLOG).forEach(i -> ring.node(0).topics().publish(TOPIC, "job"));
      ring.run(Duration.ofSeconds(5));
      long messages = simulation.messages();
      long entries = entries(ring);
      long start = simulation.now();

      consume(ring, members, concurrency);
      ring.await(() -> handled == BACKLOG, LIMIT);
      long millis = Duration.ofNanos(simulation.now() - start).toMillis();
      ring.run(Duration.ofMillis(1_500));

      assertThat(millis).isLessThanOrEqualTo(maxMillis);
      assertThat(simulation.messages() - messages).isLessThanOrEqualTo(maxMessages);
      assertThat(entries(ring) - entries).isLessThanOrEqualTo(maxEntries);
      TopicStatus status = ring.get(ring.node(0).topics().describe(TOPIC), LIMIT).orElseThrow();
      assertThat(members == 0 ? status.durables().get(0).lag() : status.groups().get(0).lag())
          .isZero();
    }
  }

  private void consume(SimulatedRing<Kringle> ring, int members, int concurrency) {
    TopicHandler handler = message -> handled++;
    SubscribeOptions.Start oldest = new SubscribeOptions.Start.Oldest();
    if (members == 0) {
      SubscribeOptions options = SubscribeOptions.DEFAULT.durable("crew").from(oldest);
      ring.node(1).topics().subscribe(TOPIC, handler, options);
    }
    for (int node = 1; node <= members; node++) {
      GroupOptions options = GroupOptions.DEFAULT.from(oldest).concurrency(concurrency);
      ring.node(node).topics().join(TOPIC, "crew", handler, options);
    }
  }

  private static long entries(SimulatedRing<Kringle> ring) {
    Map<Long, Long> applied = new HashMap<>();
    for (int node = 0; node < NODES; node++) {
      for (ArcStatus arc : RingInspector.arcs(ring, node)) {
        applied.merge(arc.number(), arc.applied(), Math::max);
      }
    }
    return applied.values().stream().mapToLong(Long::longValue).sum();
  }
}
