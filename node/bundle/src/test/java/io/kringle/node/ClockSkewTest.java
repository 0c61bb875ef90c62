package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.kringle.Finding;
import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.Schedule;
import io.kringle.TaskOptions;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A wrong clock is named and outvoted, and a jump leaves nothing behind. */
final class ClockSkewTest {
  private static final Duration MONTH = Duration.ofDays(30);
  private static final Duration WHILE = Duration.ofSeconds(10);

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start();

  @AfterEach
  void close() {
    ring.close();
  }

  private List<String> findings(int node) {
    return ring.node(node).health().await().actions().stream()
        .filter(line -> line.contains(Finding.CLOCK_SKEW.code()))
        .toList();
  }

  private void assertSameTime(int node, int other) {
    assertThat(ring.node(node).clock().now())
        .isCloseTo(ring.node(other).clock().now(), within(1, ChronoUnit.SECONDS));
  }

  @ParameterizedTest
  @CsvSource({"P30D, false, ahead of", "-PT5S, false, behind", "P30D, true, ahead of"})
  void onlyTheNodeThatIsOffReportsItAndKeepsTheRightTime(
      Duration jump, boolean isClient, String direction) {
    int off = isClient ? ring.addClient() : 0;
    ring.run(WHILE);
    ring.skew(off, jump);
    assertSameTime(off, 1);
    ring.run(Duration.ofMinutes(2));

    assertSameTime(off, 1);
    assertThat(findings(off)).singleElement().asString().contains(direction + " the other nodes");
    assertThat(findings(1)).isEmpty();
    ring.skew(off, Duration.ZERO);
    assertThat(findings(off)).isEmpty();
  }

  @Test
  void aMemberThatStartsWithAWrongClockIsOutvoted() {
    ring.crash(0);
    ring.skew(0, MONTH);
    ring.restart(0);
    ring.run(WHILE);

    assertSameTime(0, 1);
    assertThat(findings(0)).hasSize(1);
  }

  @Test
  void ofTwoNodesTheOneThatHasNotJumpedIsBelieved() {
    ring.crash(2);
    ring.skew(0, MONTH);
    ring.run(Duration.ofMinutes(2));

    assertSameTime(0, 1);
    assertThat(findings(0)).singleElement().asString().contains("the other nodes");
    assertThat(findings(1)).singleElement().asString().contains("behind the only other node");
  }

  @Test
  void aJumpOfAllClocksIsFollowedAndDeletesNoRecord() {
    Instant before = ring.node(0).clock().now();
    ring.node(0).store().put("key", new byte[1], Duration.ofHours(1)).await();
    List.of(0, 1, 2).forEach(node -> ring.skew(node, MONTH));
    ring.run(WHILE);

    assertThat(ring.node(0).clock().now()).isAfter(before.plus(MONTH));
    assertThat(findings(0)).isEmpty();
    assertThat(ring.node(0).store().get("key").await().value()).isPresent();
  }

  @Test
  void aJumpOfAnyOneClockRunsNoTaskEarlyAndSkipsNone() {
    List<String> runs = new CopyOnWriteArrayList<>();
    KringleQueue<String> queue = ring.node(0).tasks().queue("jobs", String.class);
    var unused = queue.work(runs::add);
    Instant tomorrow = ring.node(0).clock().now().plus(Duration.ofDays(1));
    queue.enqueue("tomorrow", TaskOptions.DEFAULT.at(tomorrow)).await();
    queue.schedules().put("tick", Schedule.cron("* * * * *", "UTC"), "tick").await();
    for (int node = 0; node < 3; node++) {
      ring.skew(node, MONTH);
      ring.run(Duration.ofMinutes(1));
      ring.skew(node, Duration.ZERO);
    }

    assertThat(runs).containsExactly("tick", "tick", "tick");
  }
}
