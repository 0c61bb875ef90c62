package io.kringle.workloads.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.Report;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
final class QuietRingTest {
  @Test
  void aNodeWithOneOperationASecondExchangesFewMessages() {
    ScaleSimulation simulation =
        new ScaleSimulation(
            new ScalePlan(10, 1, Duration.ofSeconds(20), 0, 1_024, List.of(WorkKind.values())));
    simulation.form(members -> {});
    simulation.prepare(seconds -> {});
    simulation.work(seconds -> {});
    Report report = new Report();
    simulation.describe(report);

    Map<?, ?> mean = (Map<?, ?>) report.values().get("mean");
    assertThat((Double) mean.get("messages_per_second"))
        .as(String.join("\n", report.lines()))
        .isLessThan(37);
  }
}
