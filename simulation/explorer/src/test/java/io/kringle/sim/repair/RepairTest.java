package io.kringle.sim.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RingMessage;
import io.kringle.sim.Faulty;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.overlay.Lookup;
import io.kringle.testkit.TestSize;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** One big fault, how long a small ring takes to recover, and whether it would be seen to fail. */
@Tag("long")
class RepairTest {
  private static final int NODES = 60;

  private static RepairReport repair(RepairFault fault, WorldFilter filter) throws IOException {
    RepairSimulation simulation =
        new RepairSimulation(new RepairPlan(fault, NODES, 20, 1, Optional.empty()), filter);
    simulation.form(joined -> {});
    return simulation.repair(passed -> {});
  }

  @Test
  void lookupsRecoverWithinMinuteAfterHalfOfNodesVanish() throws IOException {
    RepairReport report = repair(RepairFault.CRASH, WorldFilter.NONE);
    assertThat(report.violation()).isEmpty();
    assertThat(report.agreedAfter()).hasValueSatisfying(RepairTest::isWithinTheMark);
    RepairFigures.Crash figures = (RepairFigures.Crash) report.figures();
    assertThat(figures.lookups()).isEqualTo(12_000);
    assertThat(figures.lost()).isZero();
    assertThat(figures.correctAfter()).isLessThanOrEqualTo(RepairSimulation.TARGET);
    assertThat(figures.slowUntil()).isBetween(Duration.ofSeconds(1), RepairSimulation.TARGET);
  }

  /**
   * The crash of seed 7 took more than two minutes to heal while nodes took only those for alive
   * that knew them. That of seed 2 left two rings until gaps were searched, which {@code
   * GapSearchTest} also covers.
   */
  static LongStream lateSeeds() {
    return LongStream.of(7, 2).limit(TestSize.of(1, 2));
  }

  @ParameterizedTest
  @MethodSource("lateSeeds")
  void regressionSeedsConvergeInTimeAfterMassCrash(long seed) throws IOException {
    RepairSimulation simulation =
        new RepairSimulation(
            new RepairPlan(RepairFault.CRASH, 1_000, 20, seed, Optional.empty()), WorldFilter.NONE);
    simulation.form(joined -> {});
    RepairReport report = simulation.repair(passed -> {});
    assertThat(report.violation()).isEmpty();
    assertThat(report.agreedAfter()).hasValueSatisfying(RepairTest::isWithinTheMark);
  }

  @Test
  void partitionedHalvesFormTwoRingsAndMergeWithinMinute() throws IOException {
    RepairReport report = repair(RepairFault.SPLIT, WorldFilter.NONE);
    assertThat(report.violation()).isEmpty();
    assertThat(report.agreedAfter()).hasValueSatisfying(RepairTest::isWithinTheMark);
    RepairFigures.Split figures = (RepairFigures.Split) report.figures();
    assertThat(figures.twoRingsAfter()).hasValueSatisfying(RepairTest::isWithinTheMark);
  }

  @Test
  void admitsManyNodesJoiningAtOnce() throws IOException {
    RepairReport report = repair(RepairFault.CROWD, WorldFilter.NONE);
    assertThat(report.violation()).isEmpty();
    assertThat(report.agreedAfter()).hasValueSatisfying(RepairTest::isWithinTheMark);
    RepairFigures.Crowd figures = (RepairFigures.Crowd) report.figures();
    assertThat(figures.refused()).isZero();
    assertThat(figures.joinMillis().max()).isBetween(100.0, 5_000.0);
  }

  private static void isWithinTheMark(Duration after) {
    assertThat(after).isBetween(Duration.ofMillis(1), RepairSimulation.TARGET);
  }

  @Test
  void reportsViolationWhenRepairIsDisabled() throws IOException {
    WorldFilter forgetful =
        Faulty.unsent(
            (to, message) -> message instanceof RingMessage.Probe probe && probe.active());
    RepairReport report = repair(RepairFault.CRASH, forgetful);
    assertThat(report.agreedAfter()).isEmpty();
    assertThat(report.violation())
        .hasValueSatisfying(
            wrong ->
                assertThat(wrong)
                    .startsWith("the nodes did not agree on one ring within 600 s: ")
                    .contains(" has the ring neighbours "));
  }

  @Test
  void reportsViolationWhenJoinerGetsNoAnswer() throws IOException {
    AtomicInteger unanswered = new AtomicInteger();
    WorldFilter unfriendly =
        Faulty.unsent(
            (to, message) ->
                message instanceof RingMessage.JoinReply
                    && to.endpoint().host().equals("node-" + NODES)
                    && unanswered.incrementAndGet() <= 60);
    RepairReport report = repair(RepairFault.CROWD, unfriendly);
    assertThat(((RepairFigures.Crowd) report.figures()).refused()).isPositive();
    assertThat(report.agreedAfter()).isPresent();
    assertThat(report.violation())
        .hasValueSatisfying(
            wrong -> assertThat(wrong).startsWith("refused: ").contains("node-" + NODES));
  }

  @Test
  void timesWrongLookupsByStartAndSlowLookupsByArrival() {
    RepairLookups lookups = new RepairLookups();
    Peer one = peer(1);
    Peer other = peer(2);
    Id key = one.id();
    Lookup right = lookups.begin(key, other, second(1));
    Lookup misled = lookups.begin(key, other, second(2));
    lookups.begin(key, other, second(3));
    Lookup late = lookups.begin(key, other, second(4));
    Lookup slow = lookups.begin(key, other, second(5));
    lookups.arrived(right, one, key, second(6));
    lookups.arrived(misled, one, key, second(6));
    lookups.arrived(misled, other, key, second(7));
    lookups.arrived(slow, one, key, second(11));
    lookups.arrived(late, one, key, second(35));
    assertThat(lookups.figures())
        .isEqualTo(new RepairFigures.Crash(5, 2, 1, Duration.ofSeconds(4), Duration.ofSeconds(35)));
    assertThat(lookups.describeLastFailure())
        .hasValueSatisfying(
            story -> assertThat(story).contains("started 4.00 s after", "within 30 s"));
  }

  private static Peer peer(int number) {
    return new Peer(Id.ofKey("peer " + number), new Endpoint("node-" + number, 7400), 1);
  }

  private static long second(int number) {
    return Duration.ofSeconds(number).toNanos();
  }
}
