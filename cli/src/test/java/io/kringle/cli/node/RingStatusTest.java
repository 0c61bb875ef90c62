package io.kringle.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Finding;
import io.kringle.Kringle;
import io.kringle.cli.support.Exit;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.RingJson;
import io.kringle.spi.BackupService;
import io.kringle.spi.RestorePlan;
import io.kringle.testing.SimulatedRing;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The diagnosis and the exit code follow the failures of a ring. */
@Tag("long")
class RingStatusTest {
  private static RingStatus statusAfterAWhile(SimulatedRing<Kringle> ring) {
    ring.run(Duration.ofSeconds(20));
    return RingStatus.of(RingPages.join(after -> page(ring, after)));
  }

  private static RingJson.Ring page(SimulatedRing<Kringle> ring, Optional<String> after) {
    return RingJson.Ring.of(ring.get(ring.node(0).members().page(after, 2), Duration.ofMinutes(1)));
  }

  @Test
  void aFailureBetweenTwoPagesIsNotOk() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start()) {
      assertThat(statusAfterAWhile(ring).exitCode()).isEqualTo(Exit.DONE);

      RingJson.Ring joined =
          RingPages.join(after -> {
            after.ifPresent(second -> ring.crash(1));
            return page(ring, after);
          });

      assertThat(RingStatus.of(joined).exitCode()).isEqualTo(Exit.FAILED);
    }
  }

  @Test
  void aLargeRingIsSummarizedAndOnlyItsMissingNodesAreNamed() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start()) {
      ring.run(Duration.ofSeconds(20));
      ring.crash(1);
      RingStatus small = statusAfterAWhile(ring);
      List<RingStatus.Row> rows = new ArrayList<>();
      small
          .nodes()
          .forEach(
              row -> rows.addAll(Collections.nCopies(row.state().equals("up") ? 600 : 1, row)));

      String text =
          StatusCommand.format(
              new RingStatus(
                  small.health(),
                  rows,
                  List.of(),
                  List.of(),
                  List.of(),
                  List.of(),
                  List.of(),
                  Optional.empty(),
                  List.of()));

      assertThat(text)
          .containsPattern("1200 +\\S+ +up ")
          .containsPattern("unreachable +- +- +- +- +-")
          .contains("degraded: 1201 nodes");
      assertThat(text.lines()).hasSizeLessThan(15);
    }
  }

  @Test
  void eachFindingPointsToItsSectionInTextAndJson() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start()) {
      ring.run(Duration.ofSeconds(20));
      ring.crash(1);
      RingStatus status = statusAfterAWhile(ring);

      assertThat(List.of(status.problems(), status.risks(), status.warnings()))
          .allSatisfy(lines ->
              assertThat(lines).isNotEmpty().allMatch(line -> Finding.of(line).isPresent()));
      assertThat(StatusCommand.format(status))
          .containsPattern("(?m)^help: .*docs/reference/troubleshooting.md#node-down$")
          .containsOnlyOnce("#arc-degraded");
      assertThat(new String(HttpJson.write(status), StandardCharsets.UTF_8))
          .containsPattern("\"help\".*\"node-down\" ?: ?\"[^\"]*troubleshooting.md#node-down\"");
    }
  }

  @Test
  void theGuideIsFoundBesideTheJarsOfAnArchive(@TempDir Path home) throws IOException {
    Path jar = home.resolve("opt/kringle/lib/kringle-cli.jar");
    Path guide = home.resolve("opt/kringle/docs/reference/troubleshooting.md");
    assertThat(TroubleshootingGuide.find(jar)).isEqualTo("docs/reference/troubleshooting.md");

    Files.createDirectories(guide.getParent());
    Files.createFile(guide);

    assertThat(TroubleshootingGuide.find(jar)).isEqualTo(guide.toString());
  }

  @Test
  void everyActionIsPrintedBeforeTheWarningsAndNamedInTheLastLine() {
    List<String> actions = IntStream.range(0, 30).mapToObj(i -> "queue " + i).toList();
    List<String> warnings = Collections.nCopies(25, "a pause");
    RingStatus status =
        new RingStatus(
            "ok",
            List.of(),
            List.of(),
            List.of(),
            actions,
            warnings,
            List.of(),
            Optional.empty(),
            List.of());

    assertThat(StatusCommand.format(status).lines())
        .containsSubsequence(actions.stream().map(line -> "action: " + line).toList())
        .containsSequence("action: queue 29", "warning: a pause")
        .endsWith(
            "warning: 5 more: see --json",
            "ok, but needs action: 0 nodes, 0 problems, 30 actions, 25 warnings");
    assertThat(status.exitCode()).isEqualTo(Exit.DONE);
  }

  @Test
  void waitingAsksALargeRingLessOftenButEndsOnTime() {
    assertThat(StatusCommand.pause(3, Duration.ofMinutes(1))).hasMillis(500);
    assertThat(StatusCommand.pause(2_000, Duration.ofMinutes(1))).hasSeconds(40);
    assertThat(StatusCommand.pause(2_000, Duration.ofSeconds(7))).hasSeconds(7);
  }

  @Test
  void aRingIsOkThenDegradedThenUnavailable() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start()) {
      RingStatus whole = statusAfterAWhile(ring);
      assertThat(whole.problems()).isEmpty();
      assertThat(whole.exitCode()).isEqualTo(Exit.DONE);
      assertThat(whole.nodes().stream().mapToDouble(row -> row.share().orElseThrow()).sum())
          .isBetween(0.999, 1.001);

      assertThat(whole.nodes())
          .allSatisfy(row -> assertThat(row.storedShare().orElseThrow()).isBetween(0.999, 1.001));

      ring.crash(1);
      RingStatus degraded = statusAfterAWhile(ring);
      assertThat(degraded.exitCode()).isEqualTo(Exit.FAILED);
      assertThat(StatusCommand.format(degraded))
          .containsPattern("unreachable +- +- +- +- +-")
          .contains("arcs are degraded", "degraded: 3 nodes");

      ring.crash(2);
      RingStatus unavailable = statusAfterAWhile(ring);
      assertThat(unavailable.exitCode()).isEqualTo(Exit.UNAVAILABLE);
      assertThat(unavailable.problems()).anyMatch(line -> line.contains("no established leader"));
    }
  }

  @Test
  void aRingIsUnavailableUntilItsRestoreIsFinished() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start()) {
      BackupService backups = ring.node(0).feature(BackupService.class);
      RestorePlan plan = new RestorePlan(1, 0, 1);
      ring.run(Duration.ofSeconds(20));
      backups.begin(plan).await();

      RingStatus closed = statusAfterAWhile(ring);
      assertThat(closed.exitCode()).isEqualTo(Exit.UNAVAILABLE);
      assertThat(closed.warnings()).anyMatch(line -> line.contains("restore"));
      assertThat(ring.node(0).health().await().isReady()).isTrue();

      backups.finish(plan).await();
      assertThat(statusAfterAWhile(ring).exitCode()).isEqualTo(Exit.DONE);
    }
  }

  @Test
  void theProblemOfAnotherNodeIsShownWithItsName() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(2).start()) {
      ring.fullDisk(1, true);
      assertThat(statusAfterAWhile(ring).problems())
          .anyMatch(line -> line.startsWith(ring.node(1).members().self().name() + ": "));
    }
  }

  @Test
  void randomIdsGetAHintThatIsNoWarning() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(9).seed(1).start()) {
      RingStatus status = statusAfterAWhile(ring);
      assertThat(status.nodes().stream().mapToDouble(row -> row.storedShare().orElseThrow()).sum())
          .isBetween(2.999, 3.001);
      assertThat(StatusCommand.format(status))
          .contains("LEADS", "STORES", "hint: the nodes lead", "kringle rebalance", "ok: 9 nodes");
      assertThat(status.exitCode()).isEqualTo(Exit.DONE);
    }
  }

  @Test
  void aSingleZoneGetsAHintAndTwoZonesAWarning() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(2).set("zone", "x").start()) {
      assertThat(StatusCommand.format(statusAfterAWhile(ring)))
          .containsPattern("node1:7400 +x ")
          .contains("hint: all nodes are in zone x", "2 nodes, 0 problems, 1 risk, 0 warnings");

      ring.add(Map.of("zone", "y"));

      assertThat(StatusCommand.format(statusAfterAWhile(ring)))
          .contains("if zone x", "ok: 3 nodes, 0 problems, 1 warning")
          .doesNotContain("all nodes are in");
    }
  }
}
