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
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A wrong clock is named and outvoted, and a jump leaves nothing behind. */
@Tag("long")
final class ClockSkewTest {
  private static final Duration MONTH = Duration.ofDays(30);
  private static final Duration WHILE = Duration.ofSeconds(10);

  /** Long enough for a jump to count, and for every member to learn of that. */
  private static final Duration LONG = Duration.ofMinutes(7);

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start();
  private final Instant start = ring.node(2).clock().now();
  private final long startNanos = ring.node(2).clock().nanos();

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
    assertThat(findings(off)).singleElement().asString().contains(direction + " the agreed time");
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

  /** A node that its wrong clock keeps from its peers must not wait for them to correct it. */
  @ParameterizedTest
  @CsvSource({"true, false", "false, true"})
  void theCorrectionOfAClockThatWasWrongFromTheStartCountsAtOnce(
      boolean isCutOff, boolean hasOnePeer) {
    ring.run(WHILE);
    ring.crash(0);
    ring.skew(0, MONTH.negated());
    if (isCutOff) {
      ring.partition(List.of(0), List.of(1, 2));
    }
    if (hasOnePeer) {
      ring.crash(1);
    }
    ring.restart(0);
    ring.run(WHILE);
    ring.skew(0, Duration.ZERO);
    ring.run(Duration.ofSeconds(3));

    assertSameTime(0, 2);
    assertThat(findings(0)).isEmpty();
    assertThat(findings(2)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1, false", "3, false", "1, true"})
  void aJumpSoonAfterTheStartIsDelayedOnceTheNodesServe(int members, boolean hasClient) {
    try (SimulatedRing<Kringle> young = SimulatedRing.builder().nodes(members).start()) {
      young.skew(0, Duration.ZERO);
      young.run(WHILE);
      IntStream.range(0, members).forEach(young::crash);
      IntStream.range(0, members).forEach(young::restart);
      young.run(WHILE);
      int last = hasClient ? young.addClient() : members - 1;
      young.run(WHILE);
      Instant before = young.node(last).clock().now();
      IntStream.rangeClosed(0, last).forEach(node -> young.skew(node, MONTH));
      young.run(WHILE);

      assertThat(young.node(last).clock().now())
          .isCloseTo(before.plus(WHILE), within(1, ChronoUnit.SECONDS));
    }
  }

  @Test
  void ofTwoNodesTheOneThatHasNotJumpedIsBelieved() {
    ring.crash(2);
    ring.skew(0, MONTH);
    ring.run(LONG);

    assertSameTime(0, 1);
    assertThat(findings(0)).singleElement().asString().contains("the agreed time");
    assertThat(findings(1)).singleElement().asString().contains("behind the only other node");
  }

  @ParameterizedTest
  @CsvSource({"P30D", "-P30D"})
  void ofTwoNodesTheOneThatStartsWithAWrongClockAdoptsTheAgreedTime(Duration error) {
    ring.skew(0, Duration.ZERO);
    ring.run(WHILE);
    ring.crash(1);
    ring.crash(0);
    ring.skew(0, error);
    ring.restart(0);
    ring.run(WHILE);

    assertSameTime(0, 2);
    assertThat(ring.node(0).clock().now()).isBetween(start, start.plus(LONG));
    assertThat(findings(0)).singleElement().asString().contains("the agreed time");
  }

  @ParameterizedTest
  @CsvSource({"P30D", "-P30D"})
  void ofTwoNodesTheOneThatStartsDoesNotAdoptAClockThatWasOutvoted(Duration error) {
    ring.skew(2, error);
    ring.run(LONG);
    ring.crash(1);
    ring.crash(0);
    ring.restart(0);
    ring.run(WHILE);

    assertThat(ring.node(0).clock().now()).isBetween(start, start.plus(LONG.multipliedBy(2)));
  }

  /** Depending on the order of the starts, a node leads before it has compared its clock. */
  @ParameterizedTest
  @CsvSource({"0, false", "1, false", "2, false", "0, true", "1, true", "2, true"})
  void aStartWithAClockThatIsAheadRunsNoTaskEarlyAndExpiresNone(int wrong, boolean haveAllStopped) {
    int right = (wrong + 1) % 3;
    int down = (wrong + 2) % 3;
    TaskOptions tomorrow = TaskOptions.DEFAULT.at(start.plus(Duration.ofDays(1)));
    List<String> names = IntStream.range(0, 8).mapToObj(number -> "jobs " + number).toList();
    for (String name : names) {
      KringleQueue<String> queue = ring.node(right).tasks().queue(name, String.class);
      queue.enqueue("plain", tomorrow).await();
      queue.enqueue("expiring", tomorrow.expireAfter(Duration.ofHours(1))).await();
      queue.schedules().put("daily", Schedule.cron("0 0 20 * *", "UTC"), "scheduled").await();
    }
    List<String> runs = new CopyOnWriteArrayList<>();
    int client = ring.addClient();
    names.forEach(name -> ring.node(client).tasks().queue(name, String.class).work(runs::add));
    ring.skew(wrong, Duration.ZERO);
    ring.run(WHILE);

    ring.crash(down);
    ring.crash(wrong);
    ring.skew(wrong, MONTH);
    if (haveAllStopped) {
      ring.crash(right);
    }
    ring.restart(wrong);
    if (haveAllStopped) {
      ring.run(WHILE);
      ring.restart(right);
    }
    ring.run(Duration.ofMinutes(2));
    assertThat(runs).isEmpty();

    ring.restart(down);
    ring.timeOfDay(start.plus(Duration.ofDays(1)).minus(LONG));
    ring.run(LONG.plus(Duration.ofMinutes(1)));
    assertThat(runs).filteredOn("expiring"::equals).hasSameSizeAs(names);
  }

  private void skew(int nodes, Duration offset) {
    IntStream.range(0, nodes).forEach(node -> ring.skew(node, offset));
  }

  private void assertTimeIsOffBy(Duration offset) {
    Instant expected = start.plusNanos(ring.node(2).clock().nanos() - startNanos).plus(offset);
    for (int node = 0; node < 3; node++) {
      assertThat(ring.node(node).clock().now()).isCloseTo(expected, within(1, ChronoUnit.SECONDS));
    }
  }

  @Test
  void aLastingJumpOfAllClocksIsFollowedAndItsCorrectionCountsAtOnce() {
    ring.node(0).store().put("key", new byte[1], Duration.ofHours(1)).await();
    skew(3, MONTH);
    ring.run(LONG);

    assertTimeIsOffBy(MONTH);
    assertThat(findings(0)).isEmpty();
    assertThat(ring.node(0).store().get("key").await().value()).isPresent();
    skew(3, Duration.ZERO);
    ring.run(Duration.ofSeconds(3));
    assertTimeIsOffBy(Duration.ZERO);
    skew(3, MONTH);
    ring.run(WHILE);
    assertTimeIsOffBy(Duration.ZERO);
  }

  /** Every feature reads the time of day that this test checks; ArchitectureTest sees to that. */
  @ParameterizedTest
  @CsvSource({"2, P30D, false", "3, P30D, false", "3, -P30D, false", "3, P30D, true"})
  void aPassingJumpOfMostClocksIsNamedAndHasNoEffect(int nodes, Duration jump, boolean restarts) {
    List<String> runs = new CopyOnWriteArrayList<>();
    KringleQueue<String> queue = ring.node(2).tasks().queue("jobs", String.class);
    var _ = queue.work(runs::add);
    TaskOptions soon = TaskOptions.DEFAULT.at(start.plus(Duration.ofMinutes(3)));
    queue.enqueue("plain", soon).await();
    queue.enqueue("expiring", soon.expireAfter(Duration.ofHours(1))).await();
    skew(nodes, jump);
    if (restarts) {
      ring.crash(0);
      ring.restart(0);
    }
    ring.run(Duration.ofMinutes(2));

    assertTimeIsOffBy(Duration.ZERO);
    assertThat(findings(0)).hasSize(1);
    assertThat(findings(1)).hasSize(1);
    skew(nodes, Duration.ZERO);
    ring.run(WHILE);
    assertTimeIsOffBy(Duration.ZERO);
    assertThat(findings(0)).isEmpty();
    assertThat(runs).isEmpty();
    ring.run(Duration.ofMinutes(1));
    assertThat(runs).containsExactlyInAnyOrder("plain", "expiring");
  }

  @Test
  void aJumpOfAnyOneClockRunsNoTaskEarlyAndSkipsNone() {
    List<String> runs = new CopyOnWriteArrayList<>();
    KringleQueue<String> queue = ring.node(0).tasks().queue("jobs", String.class);
    var _ = queue.work(runs::add);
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
