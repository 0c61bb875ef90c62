package io.kringle.node.spi;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Finding;
import io.kringle.Health;
import io.kringle.RingHealth;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ReportsTest {
  @Test
  void aHealthReportKeepsTheSeverityOfEachLine() {
    HealthReport report = new HealthReport();
    report.problem(Finding.NODE_DOWN, "p");
    report.risk(Finding.ARC_DEGRADED, "r");
    report.lastingRisk(Finding.TOO_FEW_REPLICAS, "l");
    report.action(Finding.TASKS_DEAD, "a");
    report.warning(Finding.MIXED_VERSIONS, "w");

    assertThat(report.toHealth(false))
        .isEqualTo(
            new Health(
                true,
                false,
                List.of("p [node-down]"),
                List.of("r [arc-degraded]", "l" + RingHealth.LASTING + " [too-few-replicas]"),
                List.of("a [tasks-dead]"),
                List.of("w [mixed-versions]")));
    assertThat(RingHealth.passing(report.toHealth(false).risks()))
        .containsExactly("r [arc-degraded]");
  }

  @Test
  void similarActionsBeyondTheLimitAreCounted() {
    HealthReport report = new HealthReport();
    report.actions(Finding.TASKS_DEAD, Collections.nCopies(18, "a"), "queue list");

    assertThat(report.toHealth(true).actions())
        .hasSize(16)
        .endsWith("3 more of this kind: see 'queue list' [tasks-dead]");
  }

  @Test
  void metricsHaveAPrefixAndCountTimeInSeconds() {
    MetricsSnapshot metrics =
        new MetricsSnapshot()
            .counter("sent", 2)
            .counter("busy", Duration.ofMillis(1_500))
            .gauge("open", 3)
            .series("lag", 4, "topic", "a");

    assertThat(metrics.counters()).isEqualTo(Map.of("kringle.sent", 2.0, "kringle.busy", 1.5));
    assertThat(metrics.gauges()).isEqualTo(Map.of("kringle.open", 3.0));
    assertThat(metrics.labelled())
        .isEqualTo(Map.of(new MetricsSnapshot.Series("kringle.lag", List.of("topic", "a")), 4.0));
  }
}
