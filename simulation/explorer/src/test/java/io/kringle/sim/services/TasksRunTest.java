package io.kringle.sim.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.node.Schemas;
import io.kringle.ring.Codec;
import io.kringle.ring.wire.KryoCodec;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.faults.FaultKind;
import io.kringle.sim.seeds.SeedPlan;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tasks under random faults, one seed each. */
class TasksRunTest {
  private static final Set<FaultKind> ALL = EnumSet.allOf(FaultKind.class);

  private static ServicesPlan plan(long first, long last, Set<FaultKind> faults) {
    return new ServicesPlan(new SeedPlan(first, last, 6, faults, Duration.ofSeconds(40), 2), 200);
  }

  private static ServicesOutcome run(long seed, Codec codec, WorldFilter filter) {
    return new TasksRun(seed, plan(seed, seed, ALL), codec, filter).run();
  }

  static Optional<String> wrong(long seed, Codec codec, WorldFilter filter) {
    return run(seed, codec, filter).violation();
  }

  private static ServicesOutcome run(long seed) {
    return run(seed, new KryoCodec(Schemas.all()), WorldFilter.NONE);
  }

  @Test
  void anAcknowledgedTaskGetsOneOutcome() {
    ServicesReport report = new ExploreServices(plan(1, 14, ALL)).run(done -> {});
    assertThat(report.failures()).isEmpty();
    ServicesCounts counts = report.counts();
    assertThat(counts.added()).isGreaterThan(1_500);
    assertThat(counts.runs()).isGreaterThan(counts.added());
    assertThat(counts.dead()).isPositive();
    assertThat(counts.lost()).isZero();
  }

  @Test
  void aSeedIsOneRun() {
    ServicesOutcome one = run(5);
    ServicesOutcome same = run(5);
    assertThat(same.traceHash()).isEqualTo(one.traceHash()).isNotEqualTo(run(6).traceHash());
    assertThat(same.counts()).isEqualTo(one.counts());
  }

  /** Without faults no two attempts of a task are ever under way together. */
  @Test
  void withoutFaultsNoAttemptOverlaps() {
    ServicesReport report = new ExploreServices(plan(1, 5, Set.of())).run(done -> {});
    assertThat(report.failures()).isEmpty();
    assertThat(report.counts().overlapping()).isZero();
    assertThat(report.counts().done()).isGreaterThan(500);
  }

  /** A merge set the clock of an arc back, and tasks were due no more. */
  @Test
  void aSeedThatHasFoundABugDoesSoNoMore() {
    assertThat(run(1_000_629).violation()).isEmpty();
  }
}
