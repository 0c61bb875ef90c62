package io.kringle.bench.report;

import static io.kringle.bench.report.Contender.ETCD;
import static io.kringle.bench.report.Contender.KRINGLE_FSYNC;
import static io.kringle.bench.report.Contender.KRINGLE_OS;
import static io.kringle.bench.report.Contender.NATS;
import static io.kringle.bench.report.Contender.REDIS_ALWAYS;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.bench.report.ComparisonResults.Row;
import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the committed charts and tables show the committed results. {@code
 * -Dkringle.golden=write} regenerates them.
 */
final class ComparisonPagesTest {
  @Test
  void chartsAndTablesShowTheCommittedResults() throws IOException {
    if ("write".equals(System.getProperty("kringle.golden"))) {
      ComparisonPages.write(Checkout.root());
    }
    Map<Path, String> generated = ComparisonPages.generate(Checkout.root());

    assertThat(generated).hasSize(8);
    for (Map.Entry<Path, String> file : generated.entrySet()) {
      assertThat(Files.readString(file.getKey()))
          .as("%s; regenerate it with -Dkringle.golden=write", file.getKey())
          .isEqualTo(file.getValue());
    }
  }

  @Test
  void etcdIsComparedWithFsyncAndLowerLatencyIsBetter() {
    ComparisonPages pages =
        pages(
            row(KRINGLE_OS, "put", "rate", 9000, 9000, 9000),
            row(KRINGLE_FSYNC, "put", "rate", 2000, 2000, 2000),
            row(ETCD, "put", "rate", 1000, 1000, 1000),
            row(KRINGLE_FSYNC, "one-put", "p50-ms", 3, 3, 3),
            row(ETCD, "one-put", "p50-ms", 1, 1, 1),
            row(KRINGLE_FSYNC, "get", "rate", 3000, 3000, 900),
            row(ETCD, "get", "rate", 1000, 1000, 1000));

    assertThat(pages.verdict(Criterion.ALL))
        .contains(
            "| **etcd** | writes 2× | reads | write latency 3× |",
            "| **Redis, always** | – | – | – |");
  }

  @Test
  void aFactorPairsTheTurnsOfEachRoundAndIsPublishedWithItsRange() {
    ComparisonPages pages =
        pages(
            row(KRINGLE_FSYNC, "put", "rate", 900, 4000, 9000),
            row(ETCD, "put", "rate", 300, 3200, 3000));

    assertThat(pages.spread(Criterion.ALL))
        .contains("| writes | 4 k/s (0.9–9) | 3 k/s (0.3–3.2) | – | 3× (1.3–3) | – |")
        .doesNotContain("| reads |");
    assertThat(pages.verdict(Criterion.ALL)).contains("| **etcd** | writes 3× | – | – |");
  }

  @Test
  void aRoundWithoutACompletedOperationGivesNoFactor() {
    ComparisonPages pages =
        pages(row(KRINGLE_FSYNC, "put", "rate", 5, 5, 5), row(ETCD, "put", "rate", 1, 0, 1));

    assertThat(pages.spread(Criterion.ALL))
        .contains("| writes | 5/s (5–5) | 1/s (0–1) | – | – | – |");
  }

  @Test
  void summaryHasTheMediansAndVerdictsOfTheDefault() {
    ComparisonPages pages =
        pages(
            row(KRINGLE_FSYNC, "put", "rate", 900, 1000, 1200),
            row(KRINGLE_OS, "put", "rate", 9000, 9000, 9000),
            row(REDIS_ALWAYS, "put", "rate", 2000, 2000, 2000),
            row(ETCD, "put", "rate", 250, 250, 250),
            row(NATS, "put", "rate", 3000, 3000, 3000),
            row(KRINGLE_FSYNC, "memory", "mib", 100, 100, 100),
            row(ETCD, "memory", "mib", 110, 110, 110));

    assertThat(pages.summary(Criterion.SUMMARY).lines())
        .containsExactly(
            "|  | Kringle, fsync | etcd | Redis, always | against etcd | against Redis, always |",
            "|---|---|---|---|---|---|",
            "| writes | 1 k/s | 250/s | 2 k/s | better | worse |",
            "| memory | 100 MiB | 110 MiB | – | level | – |");
  }

  @Test
  void summaryShowsALossToEachRivalThatBeatsKringleAnywhere() throws IOException {
    ComparisonResults results =
        ComparisonResults.read(Checkout.root().resolve(ComparisonResults.COMMITTED));

    assertThat(Criterion.SUMMARY).hasSize(5);
    for (Contender rival : Setup.DEFAULT.rivals()) {
      assertThat(loses(results, Criterion.SUMMARY, rival))
          .as("the README shows a loss to %s", rival)
          .isEqualTo(loses(results, Criterion.ALL, rival));
    }
  }

  private static boolean loses(
      ComparisonResults results, List<Criterion> criteria, Contender rival) {
    return criteria.stream()
        .flatMap(criterion -> criterion.advantage(results, rival).stream())
        .anyMatch(advantage -> Verdict.of(advantage) == Verdict.WORSE);
  }

  @Test
  void summaryAndVerdictWarnOfATrialRun() {
    Figure figure = new Figure(List.of(1.0));
    ComparisonPages pages =
        pages(new Row(ETCD, "put", "rate", figure, "1.0", "2026-01-01", ComparisonResults.TRIAL));

    assertThat(List.of(pages.summary(Criterion.SUMMARY), pages.verdict(Criterion.ALL)))
        .allSatisfy(table -> assertThat(table).contains("Do not rely on them."));
  }

  @Test
  void aRepeatedWorkloadReplacesTheRowsOfItsWholeSetup(@TempDir Path directory) throws IOException {
    Row otherSetup = row(NATS, "put", "rate", 1);
    Row otherWorkload = row(ETCD, "get", "rate", 0.25);
    Row newer = row(ETCD, "put", "rate", 120_000, 7, 30);
    Path file = directory.resolve("results.csv");

    ComparisonResults.read(file)
        .with(List.of(otherSetup, row(KRINGLE_FSYNC, "put", "rate", 3), otherWorkload))
        .with(List.of(newer))
        .write(file);

    assertThat(ComparisonResults.read(file).rows())
        .containsExactly(otherSetup, otherWorkload, newer);
    assertThat(Files.readString(file)).contains("etcd,put,rate,7,30,120000,120000 7 30,");
  }

  private static ComparisonPages pages(Row... rows) {
    return new ComparisonPages(new ComparisonResults(List.of(rows)));
  }

  private static Row row(Contender system, String workload, String metric, double... rounds) {
    Figure figure = new Figure(DoubleStream.of(rounds).boxed().toList());
    return new Row(system, workload, metric, figure, "1.0", "2026-01-01", "a machine");
  }
}
