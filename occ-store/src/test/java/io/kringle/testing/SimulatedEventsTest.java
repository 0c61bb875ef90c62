package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an operator reads when nodes come and go: the same events as a real node logs. */
@Tag("long")
final class SimulatedEventsTest {
  private static final Duration SOON = Duration.ofSeconds(20);

  private static List<String> events(SimulatedRing<Kringle> ring, int... nodes) {
    return IntStream.of(nodes)
        .boxed()
        .flatMap(node -> ring.log(node).stream())
        .filter(line -> line.contains(" !! "))
        .map(line -> line.replaceFirst("^.* !! ", "").replaceFirst("  ", " "))
        .toList();
  }

  @Test
  void survivorsLogCrashOfNode() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(4).seed(21).start()) {
      String dead = ring.node(3).id();
      ring.get(ring.node(0).store().put("greeting", "hello"), SOON);
      ring.run(SOON);
      assertThat(events(ring, 3)).anyMatch(line -> line.startsWith("ring-joined "));
      assertThat(events(ring, 0)).anyMatch(line -> line.startsWith("node-joined node=" + dead));

      ring.crash(3);
      ring.run(SOON);

      for (int survivor = 0; survivor < 3; survivor++) {
        assertThat(events(ring, survivor))
            .anyMatch(line -> line.startsWith("node-dead node=" + dead));
      }
      assertThat(events(ring, 0, 1, 2))
          .anyMatch(line -> line.matches("snapshot-sending arc=\\p{XDigit}{16} node=.*"))
          .anyMatch(line -> line.matches("snapshot-installed arc=\\p{XDigit}{16}"))
          .anyMatch(
              line -> line.matches("snapshot-sent arc=\\S+ node=\\S+ at=\\S+ records=\\d+ .*"))
          .anyMatch(line -> line.matches("leader-elected arc=.* term=\\d+ members=.*"))
          .anyMatch(
              line -> line.startsWith("arc-members arc=") && !line.contains(dead.substring(0, 8)));

      ring.run(SOON);
      assertThat(events(ring, 0, 1, 2))
          .filteredOn(line -> line.matches("arcs-replicated led=\\d+ after=1\\ds"))
          .isNotEmpty();

      ring.restart(3);
      ring.run(SOON);
      assertThat(events(ring, 0)).anyMatch(line -> line.startsWith("node-returned node=" + dead));
    }
  }

  @Test
  void arcsAreNotLoggedAsReplicatedWhileOneOfThreeMembersIsDown() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(22).start()) {
      ring.run(SOON);
      int before = replicated(ring);

      ring.crash(2);
      ring.run(Duration.ofMinutes(2));
      assertThat(replicated(ring)).isEqualTo(before);

      ring.restart(2);
      ring.run(SOON);
      assertThat(replicated(ring)).isGreaterThan(before);
    }
  }

  private static int replicated(SimulatedRing<Kringle> ring) {
    return events(ring, 0, 1).stream()
        .filter(line -> line.startsWith("arcs-replicated"))
        .toList()
        .size();
  }

  @Test
  void gracefulStopIsLoggedAsLeftNotAsDead() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(4).seed(22).start()) {
      String id = ring.node(3).id();
      ring.run(SOON);
      ring.get(ring.stop(3), SOON);
      ring.run(SOON);

      assertThat(events(ring, 0))
          .anyMatch(line -> line.startsWith("node-left node=" + id))
          .noneMatch(line -> line.startsWith("node-dead"));
    }
  }

  @Test
  void logsWhenArcBecomesUnavailableAndAvailableAgain() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(2).seed(23).start()) {
      ring.run(SOON);
      ring.crash(1);
      ring.run(SOON);
      assertThat(events(ring, 0))
          .anyMatch(line -> line.matches("arc-unavailable arc=\\S+ for=5s .*"));

      ring.restart(1);
      ring.run(SOON);
      assertThat(events(ring, 0))
          .anyMatch(line -> line.matches("arc-available arc=\\S+ after=\\d+s"));
    }
  }

  @Test
  void logsReplicaFailureWhenDiskFails() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(24).start()) {
      ring.run(SOON);
      ring.fullDisk(1, true);
      ring.get(ring.node(0).store().put("greeting", "hello"), SOON);
      ring.run(SOON);

      assertThat(events(ring, 1))
          .anyMatch(line -> line.matches("replica-failed arc=\\S+ reason=.*"));
    }
  }
}
