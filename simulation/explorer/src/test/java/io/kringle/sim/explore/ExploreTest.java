package io.kringle.sim.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.membership.RingConfig;
import io.kringle.ring.membership.RingMessage;
import io.kringle.sim.FaultKind;
import io.kringle.sim.Faulty;
import io.kringle.sim.Figure;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.SeedRuns;
import io.kringle.testkit.TestSize;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Faults of every kind, and whether what is checked afterwards would notice a bug. */
class ExploreTest {
  private static RunConfig config(long seed) {
    return RunConfig.of(seed, EnumSet.allOf(FaultKind.class));
  }

  @Tag("long")
  @Test
  void ringConvergesAfterAllKindsOfFaults() {
    int seeds = TestSize.of(4, 30);
    SeedRuns report = SeedRuns.run(ExploreRun.WORKLOAD::run, config(1), seeds, 2, result -> {});
    assertThat(report.violations()).isEmpty();
    assertThat(report.measurements().count(Figure.RUNS)).isEqualTo(seeds);
    assertThat(ExploreRun.SLOWEST_AGREEMENT.of(report.measurements())).isBetween(0.0, 120.0);
    assertThat(report.measurements().count(Figure.MESSAGES)).isGreaterThan(10_000);
  }

  /** What each of them has found was mended; without what mended it, it fails. */
  @ParameterizedTest(name = "seed {0}: {1}")
  @CsvSource({
    "699, the ring was one only at the very moment at which a cut healed",
    "1565, two parts of a small ring looked for each other too rarely",
    "3042, the same",
    "3826, a newcomer took the probe of a peer that did not know it for the answer to its own",
    "5718, as 1565",
    "6119, a dead leaf on the farther half of the circle was thought to be beyond the other's",
    "8767, as 1565"
  })
  @Tag("long")
  void regressionSeedsPass(long seed, String bug) {
    assertThat(run(seed, WorldFilter.NONE).violation()).as(bug).isEmpty();
  }

  @Test
  @Tag("integration")
  void traceDependsOnlyOnSeedRegardlessOfParallelism() {
    assertThat(traceHash(3, 1)).isEqualTo(traceHash(3, 2)).isNotEqualTo(traceHash(4, 2));
  }

  private static long traceHash(long first, int threads) {
    RunConfig config = config(first).with(ExploreRun.NODES, 8).with(ExploreRun.MINUTES, 1);
    return SeedRuns.run(ExploreRun.WORKLOAD::run, config, 2, threads, result -> {}).traceHash();
  }

  @Test
  @Tag("long")
  void detectsMissingLeafSetRepair() {
    assertFound(Faulty.unsent((to, message) -> message instanceof RingMessage.Probe), 10, "");
  }

  @Test
  @Tag("long")
  void detectsTimerThatNeverFires() {
    Duration longer = Duration.ofSeconds(5);
    assertFound(Faulty.withoutTimers(delay -> delay.compareTo(longer) >= 0), 20, "");
  }

  @Test
  @Tag("long")
  void detectsProbeThatNeverTimesOut() {
    Duration timeout = RingConfig.DEFAULT.probeTimeout();
    assertFound(Faulty.withoutTimers(timeout::equals), 5, "still disagreed");
  }

  @Test
  @Tag("long")
  void detectsNodeThatIgnoresJoinRequests() {
    assertFound(Faulty.unsent((to, message) -> message instanceof RingMessage.JoinReply), 10, "");
  }

  @Test
  @Tag("long")
  void detectsOffByOneInOwnershipBorder() {
    assertFound(Faulty.borderOffByOne(), 10, "must arrive exactly once");
  }

  @Test
  @Tag("long")
  void detectsNodeThatServesBeforeAnnouncingItself() {
    assertFound(Faulty.activeBeforeItIsAnnounced(), 5, "serve requests too early");
  }

  /** Some seed fails because of the bug, for such a reason, and does not without it. */
  private static void assertFound(WorldFilter bug, int seeds, String reason) {
    for (long seed = 1; seed <= seeds; seed++) {
      Optional<String> wrong = run(seed, bug).violation();
      if (wrong.isPresent()) {
        assertThat(wrong.get()).contains(reason);
        assertThat(run(seed, WorldFilter.NONE).violation())
            .as("seed %d without it", seed)
            .isEmpty();
        return;
      }
    }
    throw new AssertionError("not found by seeds 1 to " + seeds);
  }

  private static RunResult run(long seed, WorldFilter filter) {
    return new ExploreRun(config(seed).with(ExploreRun.NODES, 12).with(filter)).run();
  }
}
