package io.kringle.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.bench.report.ComparisonResults.Row;
import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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

    assertThat(generated).hasSize(7);
    for (Map.Entry<Path, String> file : generated.entrySet()) {
      assertThat(Files.readString(file.getKey()))
          .as("%s; regenerate it with -Dkringle.golden=write", file.getKey())
          .isEqualTo(file.getValue());
    }
  }

  @Test
  void etcdIsComparedWithFsyncAndLowerLatencyIsBetter() {
    ComparisonResults results =
        new ComparisonResults(
            List.of(
                row("kringle", "put", "rate", 9000),
                row("kringle-fsync", "put", "rate", 2000),
                row("etcd", "put", "rate", 1000),
                row("kringle-fsync", "one-put", "p50-ms", 3),
                row("etcd", "one-put", "p50-ms", 1),
                row("kringle-fsync", "get", "rate", 1100),
                row("etcd", "get", "rate", 1000)));

    assertThat(
            new ComparisonPages(results)
                .verdict(List.of(Criterion.GETS, Criterion.PUTS, Criterion.ONE_PUT)))
        .contains(
            "| **etcd** | writes 2× | reads | write latency 3× |", "| **Redis** | – | – | – |");
  }

  @Test
  void theSummaryHasWinsAndLossesAndComparesOnlyWithinASetup() {
    ComparisonResults results =
        new ComparisonResults(
            List.of(
                row("kringle", "ycsb-a", "rate", 1000),
                row("kringle-embedded", "ycsb-a", "rate", 9000),
                row("redis", "ycsb-a", "rate", 2000),
                row("hazelcast", "ycsb-a", "rate", 2000)));

    assertThat(new ComparisonPages(results).summary(Criterion.ALL))
        .containsPattern("Redis.*\\| – \\| YCSB A 2× \\|")
        .containsPattern("Hazelcast.*\\| YCSB A 4.5× \\| – \\|");
  }

  @Test
  void aRepeatedWorkloadReplacesOnlyItsOwnRows(@TempDir Path directory) throws IOException {
    Row otherSystem = row("etcd", "put", "rate", 1);
    Row otherWorkload = row("redis", "get", "rate", 0.25);
    Row newer = row("redis", "put", "rate", 120_000);
    Path file = directory.resolve("results.csv");

    ComparisonResults.read(file)
        .with(List.of(otherSystem, row("redis", "put", "failures", 3), otherWorkload))
        .with(List.of(newer))
        .write(file);

    assertThat(ComparisonResults.read(file).rows())
        .containsExactly(otherSystem, otherWorkload, newer);
  }

  private static Row row(String system, String workload, String metric, double value) {
    return new Row(system, workload, metric, value, "1.0", "2026-01-01", "a machine");
  }
}
