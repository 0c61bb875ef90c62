package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The network of a simulation is fast, so an arc that falls silent there waits for a timer. */
@Tag("long")
class RingFormationTest {
  private static final int NODES = 3;

  /** Less than any timeout or period of replication, and many times a message's latency. */
  private static final double MAX_SILENCE_SECONDS = 0.15;

  /** An event has the number of its arc in hexadecimal, and a message in decimal. */
  private static final Pattern LINE =
      Pattern.compile(" *([\\d.]+) s .*?arc=(?:([0-9a-f]{16})\\b(?!,)|(-?\\d+),)");

  @Test
  void aNewRingReplicatesItsArcsWithoutWaitingForATimer() {
    SimulatedRing.builder().nodes(1).forSeeds(1, 12, RingFormationTest::grow);
  }

  private static void grow(SimulatedRing<Kringle> ring) {
    IntStream.range(1, NODES).forEach(node -> ring.add());
    Map<Long, NavigableSet<Double>> timesByArc = new HashMap<>();
    while (!isReplicated(ring)) {
      assertThat(ring.now()).isLessThan(Duration.ofSeconds(1));
      ring.run(Duration.ofMillis(20));
      IntStream.range(0, NODES).forEach(node -> ring.log(node).forEach(it -> note(it, timesByArc)));
    }
    assertThat(timesByArc).hasSizeGreaterThanOrEqualTo(NODES);
    timesByArc.forEach((arc, times) -> {
      for (double time : times.headSet(times.last())) {
        assertThat(times.higher(time) - time)
            .as("the silence of arc %016x after %s s", arc, time)
            .isLessThan(MAX_SILENCE_SECONDS);
      }
    });
  }

  private static void note(String line, Map<Long, NavigableSet<Double>> timesByArc) {
    Matcher found = LINE.matcher(line);
    if (found.lookingAt()) {
      long arc =
          found.group(2) == null
              ? Long.parseLong(found.group(3))
              : Long.parseUnsignedLong(found.group(2), 16);
      timesByArc.computeIfAbsent(arc, any -> new TreeSet<>()).add(Double.valueOf(found.group(1)));
    }
  }

  private static boolean isReplicated(SimulatedRing<Kringle> ring) {
    return IntStream.range(0, NODES)
        .mapToObj(node -> RingInspector.stack(ring, node))
        .allMatch(stack ->
            stack.health().isReady()
                && stack.records().arcs().stream().allMatch(arc -> arc.members().size() == NODES));
  }
}
