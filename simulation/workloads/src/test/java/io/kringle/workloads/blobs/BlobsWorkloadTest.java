package io.kringle.workloads.blobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.FaultKind;
import io.kringle.sim.Measurements;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.SeedRuns;
import io.kringle.sim.workload.Workload;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class BlobsWorkloadTest {
  private static final RunConfig DEFAULTS = RunConfig.of(1, FaultKind.parse("all"));
  private static final RunConfig LARGE =
      DEFAULTS
          .with(BlobsWorkload.NODES, 40)
          .with(BlobsWorkload.SIZE, 5_000_000)
          .with(BlobsWorkload.RATE, 5_000_000);

  private final Workload workload = BlobsWorkload.WORKLOAD;

  @Test
  @Tag("long")
  void allHonestSurvivorsFinishInAboutTheTimeOfOneCopy() {
    RunResult result =
        workload.run(LARGE.with(BlobsWorkload.CHURN, 100).with(BlobsWorkload.POISON, 50));
    Measurements measured = result.measurements();

    assertThat(result.violation()).isEmpty();
    assertThat(measured.count(BlobsWorkload.COMPLETED)).isEqualTo(34);
    assertThat(measured.count(BlobsWorkload.CORRUPT)).isPositive();
    assertThat(BlobsWorkload.TIME_RATIO.of(measured) / BlobsWorkload.PARTS).isBetween(1.0, 1.25);
    assertThat(BlobsWorkload.SOURCE_COPIES.of(measured) / BlobsWorkload.PARTS).isBetween(1.0, 1.25);
  }

  @Test
  @Tag("integration")
  void invariantsHoldUnderRandomFaults() {
    SeedRuns runs =
        SeedRuns.run(workload::run, DEFAULTS.with(BlobsWorkload.NODES, 10), 15, 1, result -> {});
    assertThat(runs.violations()).isEmpty();
    assertThat(runs.measurements().count(BlobsWorkload.COMPLETED)).isPositive();
    assertThat(runs.measurements().count(BlobsWorkload.STALLED)).isPositive();
  }

  @Test
  void sameSeedReproducesRun() {
    RunConfig small = DEFAULTS.with(BlobsWorkload.NODES, 6);
    assertThat(workload.run(small).traceHash()).isEqualTo(workload.run(small).traceHash());
  }

  @Test
  void aPortLimitsItsUplinkAndItsDownlink() {
    for (boolean fanIn : List.of(true, false)) {
      Simulation simulation = new Simulation(1, message -> message);
      LinkModel network = new LinkModel(simulation);
      LinkModel.Port hub = network.new Port(1e6);
      List<Long> arrivals = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        LinkModel.Port other = network.new Port(1e6);
        network.new Stream(fanIn ? other : hub, fanIn ? hub : other)
            .sendPiece(1_000_000, () -> {}, () -> arrivals.add(network.now()));
      }
      assertThat(simulation.runUntil(() -> arrivals.size() == 5, Duration.ofMinutes(1))).isTrue();
      assertThat(network.now() / 1e9).isBetween(5.0, 5.01);
    }
  }
}
