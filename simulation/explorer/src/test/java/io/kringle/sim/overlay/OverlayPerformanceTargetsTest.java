package io.kringle.sim.overlay;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.Report;
import io.kringle.testkit.TestSize;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The marks of docs/internals/overlay.md in a size that fits a build. What depends on the size is
 * asserted as it is at this size, a little above what was measured.
 */
@Tag("long")
@Isolated("its rings fill the heap")
class OverlayPerformanceTargetsTest {
  private static final Duration SHORT_RUN = Duration.ofMinutes(TestSize.of(4, 10));
  private static final Duration LONG_RUN = Duration.ofMinutes(TestSize.of(10, 30));

  private static Report run(
      int nodes, int lookups, Duration duration, double loss, Optional<Duration> session)
      throws IOException {
    OverlaySimulation simulation =
        new OverlaySimulation(
            new OverlayPlan(
                nodes,
                1,
                lookups,
                duration,
                loss,
                Optional.empty(),
                session,
                NodeLifetimes.EXPONENTIAL,
                Optional.empty()));
    simulation.form(joined -> {});
    simulation.lookUp(begun -> {});
    Report report = new Report();
    simulation.describe(report);
    return report;
  }

  @Test
  void withoutChurnRoutesAreShortAndNoLookupIsLost() throws IOException {
    Report report = run(1_000, 5_000, Duration.ofMinutes(1), 0, Optional.empty());
    assertThat(report.number("lost") + report.number("misdelivered")).isZero();
    assertThat(report.number("hops_mean")).isLessThan(2.1);
    assertThat(report.number("hops_max")).isLessThanOrEqualTo(4);
    assertThat(report.number("stretch")).isLessThan(1.45);
    assertThat(report.number("joins_failed")).isZero();
  }

  @Test
  void withSessionsOfAnHourMaintenanceIsCheapAndNothingIsLost() throws IOException {
    Report report = run(400, 5_000, LONG_RUN, 0, Optional.of(Duration.ofHours(1)));
    assertThat(report.number("lost") + report.number("misdelivered")).isZero();
    assertThat(report.number("stretch")).isLessThan(1.7);
    assertThat(report.number("maintenance_msgs_per_node_s")).isLessThan(0.35);
  }

  @Test
  void withLossOfOneMessageInTwentyNothingIsLost() throws IOException {
    Report report =
        run(TestSize.of(150, 400), 5_000, SHORT_RUN, 0.05, Optional.of(Duration.ofHours(1)));
    assertThat(report.number("lost") + report.number("misdelivered")).isZero();
  }

  @Test
  void fiveMinuteSessionsLoseAtMostOneLookup() throws IOException {
    Report report =
        run(TestSize.of(120, 300), 10_000, SHORT_RUN, 0, Optional.of(Duration.ofMinutes(5)));
    assertThat(report.number("lost")).isLessThanOrEqualTo(1);
    assertThat(report.number("misdelivered")).isLessThanOrEqualTo(1);
  }

  /**
   * One run in which every delivery is known: the same on every machine and JDK. A change of the
   * ring, of the routing or of the simulator changes it, and is to change it here.
   */
  @Test
  void traceHashMatchesGoldenValue() throws IOException {
    Report report = run(60, 500, Duration.ofMinutes(5), 0.01, Optional.of(Duration.ofMinutes(10)));
    assertThat(report.values().get("trace_hash")).isEqualTo("3f27912d5a680665");
  }
}
