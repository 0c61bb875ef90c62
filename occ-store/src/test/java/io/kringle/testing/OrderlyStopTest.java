package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.NodeInfo;
import io.kringle.testkit.TestSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A stop is not a farewell: a node that says that it comes back keeps its place. */
@Tag("long")
final class OrderlyStopTest {
  private static final Duration SOON = Duration.ofSeconds(10);
  private static final Duration LATER = Duration.ofMinutes(2);
  private static final int NODES = 5;
  private static final int KEYS = 20;

  private static SimulatedRing<Kringle> ring(long seed, String keepPlace) {
    SimulatedRing<Kringle> ring =
        SimulatedRing.builder()
            .nodes(NODES)
            .seed(seed)
            .set("keep-place", keepPlace)
            .inlineHandlers()
            .start();
    // Arcs are merged by then.
    ring.run(Duration.ofMinutes(3));
    for (int i = 0; i < KEYS; i++) {
      ring.get(ring.node(0).store().put("key " + i, "first"), SOON);
    }
    ring.run(Duration.ofSeconds(30));
    return ring;
  }

  /** How many transfers of whole arcs the nodes that are up have begun in their present lives. */
  private static long snapshots(SimulatedRing<Kringle> ring, int node) {
    String metrics = ring.get(ring.node(node).metrics(), SOON);
    return metrics
        .lines()
        .filter(line -> line.startsWith("kringle_replication_snapshots_total"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  private static List<Long> snapshots(SimulatedRing<Kringle> ring) {
    List<Long> counts = new ArrayList<>();
    for (int node = 0; node < NODES; node++) {
      counts.add(snapshots(ring, node));
    }
    return counts;
  }

  private static void stop(SimulatedRing<Kringle> ring, int node) {
    ring.get(ring.stop(node), SOON);
  }

  private static void restart(SimulatedRing<Kringle> ring, int node) {
    ring.restart(node);
    ring.get(ring.joined(node), SOON);
  }

  private static boolean isSettled(SimulatedRing<Kringle> ring, int node) {
    NodeInfo info = ring.get(ring.node(node).describe(), SOON);
    return ring.isWhole()
        && !info.arcs().isEmpty()
        && info.arcs().stream().allMatch(arc -> arc.health().equals("ok"));
  }

  static LongStream restartSeeds() {
    return LongStream.rangeClosed(1, TestSize.of(1, 3));
  }

  @ParameterizedTest
  @MethodSource("restartSeeds")
  void quicklyRestartedNodeCatchesUpFromLog(long seed) {
    try (SimulatedRing<Kringle> ring = ring(seed, "5m")) {
      List<Long> before = snapshots(ring);
      int node = (int) (seed % NODES);
      int other = (node + 1) % NODES;
      List<NodeInfo.Replica> kept = ring.get(ring.node(node).describe(), SOON).arcs();
      stop(ring, node);
      for (int i = 0; i < KEYS; i++) {
        ring.get(ring.node(other).store().put("key " + i, "second"), SOON);
      }
      ring.run(Duration.ofSeconds(4));
      restart(ring, node);
      ring.await(() -> isSettled(ring, node), LATER);
      ring.run(Duration.ofSeconds(30));

      before.set(node, 0L);
      assertThat(snapshots(ring)).isEqualTo(before);
      assertThat(ring.get(ring.node(node).describe(), SOON).arcs())
          .extracting(NodeInfo.Replica::number)
          .containsExactlyElementsOf(kept.stream().map(NodeInfo.Replica::number).toList());
      for (int i = 0; i < KEYS; i++) {
        assertThat(ring.get(ring.node(node).store().get("key " + i), SOON).text())
            .contains("second");
      }
    }
  }

  @Test
  void stoppedNodeIsReplacedOnlyAfterGracePeriod() {
    try (SimulatedRing<Kringle> ring = ring(6, "1m")) {
      List<Long> before = snapshots(ring);
      stop(ring, 2);
      before.remove(2);
      ring.run(Duration.ofSeconds(50));
      assertThat(snapshotsBut(ring, 2)).isEqualTo(before);
      ring.run(Duration.ofSeconds(40));
      assertThat(snapshotsBut(ring, 2)).isNotEqualTo(before);
      for (int node : List.of(0, 1, 3, 4)) {
        assertThat(isSettled(ring, node)).as("node %d", node).isTrue();
      }
    }
  }

  private static List<Long> snapshotsBut(SimulatedRing<Kringle> ring, int down) {
    List<Long> counts = new ArrayList<>();
    for (int node = 0; node < NODES; node++) {
      if (node != down) {
        counts.add(snapshots(ring, node));
      }
    }
    return counts;
  }

  /** Writes one key again and again, at whichever node is told to be up. */
  private static final class Writer {
    private final SimulatedRing<Kringle> ring;
    private final String key;
    private int at;
    private int written;
    private Duration latest;
    private Duration longest = Duration.ZERO;
    private final List<String> failures = new ArrayList<>();
    private boolean over;

    Writer(SimulatedRing<Kringle> ring, String key) {
      this.ring = ring;
      this.key = key;
      latest = ring.now();
    }

    void next() {
      if (!over) {
        ring.node(at)
            .store()
            .put(key, "value " + written)
            .whenComplete((result, failure) -> answered(failure));
      }
    }

    /** A write that is still under way is a pause too. */
    void end() {
      over = true;
      look();
    }

    private void look() {
      Duration pause = ring.now().minus(latest);
      longest = pause.compareTo(longest) > 0 ? pause : longest;
    }

    private void answered(Throwable failure) {
      if (failure == null) {
        look();
        latest = ring.now();
        written++;
      } else if (!isClosed(failure)) {
        failures.add(failure.toString());
      }
      if (ring.isUp(at)) {
        var _ = ring.node(at).clock().after(Duration.ofMillis(10), this::next);
      }
    }

    private static boolean isClosed(Throwable failure) {
      return failure instanceof KringleException known
          && known.kind() == KringleException.Kind.CLOSED;
    }
  }

  /** The small size writes one key in each arc that has any. */
  private static List<String> keysToWrite(SimulatedRing<Kringle> ring) {
    Map<String, List<String>> byArc =
        IntStream.range(0, KEYS)
            .mapToObj(i -> "key " + i)
            .collect(
                Collectors.groupingBy(
                    key -> ring.get(ring.node(0).locate(key), SOON).replica().number(),
                    TreeMap::new,
                    Collectors.toList()));
    return byArc.values().stream()
        .flatMap(keys -> keys.stream().limit(TestSize.of(1, KEYS)))
        .toList();
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, TestSize.of(1, 2));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aRollingRestartUnderLoadMovesNothingAndPausesNoKeyForLong(long seed) {
    try (SimulatedRing<Kringle> ring = ring(seed, "5m")) {
      List<Writer> writers = new ArrayList<>();
      for (String key : keysToWrite(ring)) {
        Writer writer = new Writer(ring, key);
        writer.at = 1;
        writers.add(writer);
        writer.next();
      }
      ring.run(Duration.ofSeconds(2));
      for (int node = 0; node < NODES; node++) {
        int down = node;
        int elsewhere = (node + 1) % NODES;
        writers.forEach(writer -> writer.at = elsewhere);
        ring.run(Duration.ofSeconds(1));
        // A node that starts again counts from zero, so each restart is looked at by itself.
        List<Long> before = snapshots(ring);
        before.set(down, 0L);
        stop(ring, down);
        ring.run(Duration.ofSeconds(3));
        restart(ring, down);
        ring.await(() -> isSettled(ring, down), LATER);
        ring.run(Duration.ofSeconds(5));
        assertThat(snapshots(ring)).as("restart of node %d", down).isEqualTo(before);
      }
      writers.forEach(Writer::end);
      ring.run(Duration.ofSeconds(1));
      assertThat(writers).allSatisfy(writer -> assertThat(writer.failures).isEmpty());
      assertThat(writers.stream().map(writer -> writer.longest).toList())
          .allSatisfy(pause -> assertThat(pause).isLessThanOrEqualTo(Duration.ofMillis(300)));
    }
  }
}
