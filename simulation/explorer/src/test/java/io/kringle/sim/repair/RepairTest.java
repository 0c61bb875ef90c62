package io.kringle.sim.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.ring.membership.RingMessage;
import io.kringle.sim.Faulty;
import io.kringle.sim.Report;
import io.kringle.sim.overlay.LookupHistory.Arrival;
import io.kringle.sim.overlay.LookupHistory.Entry;
import io.kringle.testkit.TestSize;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** One big fault, how long a small ring takes to recover, and whether it would be seen to fail. */
@Tag("long")
class RepairTest {
  private static final int NODES = TestSize.of(40, 60);
  private static final double TARGET_SECONDS = RepairSimulation.TARGET.toMillis() / 1e3;

  private static Report repair(RepairFault fault, UnaryOperator<World> filter) throws IOException {
    return repair(new RepairPlan(fault, NODES, 20, 1, Optional.empty()), filter);
  }

  private static Report repair(RepairPlan plan, UnaryOperator<World> filter) throws IOException {
    RepairSimulation simulation = new RepairSimulation(plan, filter);
    simulation.form(joined -> {});
    Report report = new Report();
    Optional<String> violation = simulation.repair(report, passed -> {});
    assertThat(report.values())
        .containsEntry("violation", violation.orElse(null))
        .containsEntry("target_met", violation.isEmpty());
    return report;
  }

  private static UnaryOperator<World> unsent(BiPredicate<Peer, Message> which) {
    return world -> Faulty.unsent(world, which);
  }

  @Test
  void lookupsRecoverWithinMinuteAfterHalfOfNodesVanish() throws IOException {
    Report report = repair(RepairFault.CRASH, UnaryOperator.identity());
    assertThat(report.values()).containsEntry("violation", null);
    isWithinTheMark(report.number("agreed_after_s"));
    assertThat(report.number("lookups")).isEqualTo(12_000);
    assertThat(report.number("lost")).isZero();
    assertThat(report.number("correct_after_s")).isLessThanOrEqualTo(TARGET_SECONDS);
    assertThat(report.number("slow_until_s")).isBetween(1.0, TARGET_SECONDS);
  }

  /**
   * The crash of seed 7 took more than two minutes to heal while nodes took only those for alive
   * that knew them. That of seed 2 left two rings until gaps were searched, which {@code
   * GapSearchTest} also covers. Both had the ring of the large tests.
   */
  static LongStream lateSeeds() {
    return LongStream.of(7, 2).limit(TestSize.of(1, 2));
  }

  @ParameterizedTest
  @MethodSource("lateSeeds")
  void regressionSeedsConvergeInTimeAfterMassCrash(long seed) throws IOException {
    Report report =
        repair(
            new RepairPlan(RepairFault.CRASH, TestSize.of(200, 1_000), 20, seed, Optional.empty()),
            UnaryOperator.identity());
    assertThat(report.values()).containsEntry("violation", null);
    isWithinTheMark(report.number("agreed_after_s"));
  }

  @Test
  void partitionedHalvesFormTwoRingsAndMergeWithinMinute() throws IOException {
    Report report = repair(RepairFault.SPLIT, UnaryOperator.identity());
    assertThat(report.values()).containsEntry("violation", null);
    isWithinTheMark(report.number("agreed_after_s"));
    isWithinTheMark(report.number("two_rings_after_s"));
  }

  @Test
  void admitsManyNodesJoiningAtOnce() throws IOException {
    Report report = repair(RepairFault.CROWD, UnaryOperator.identity());
    assertThat(report.values()).containsEntry("violation", null);
    isWithinTheMark(report.number("agreed_after_s"));
    assertThat(report.number("refused")).isZero();
    assertThat(report.number("join_ms_max")).isBetween(100.0, 5_000.0);
  }

  private static void isWithinTheMark(double seconds) {
    assertThat(seconds).isBetween(0.001, TARGET_SECONDS);
  }

  @Test
  void reportsViolationWhenRepairIsDisabled() throws IOException {
    UnaryOperator<World> forgetful =
        unsent((to, message) -> message instanceof RingMessage.Probe probe && probe.active());
    Report report = repair(RepairFault.CRASH, forgetful);
    assertThat(report.values()).containsEntry("agreed_after_s", null);
    assertThat(report.values().get("violation"))
        .asString()
        .startsWith("the nodes did not agree on one ring within 600 s: ")
        .contains(" has the ring neighbours ");
    assertThat(report.lines())
        .anyMatch(line -> line.matches("violation +the nodes did not agree.*"));
  }

  @Test
  void reportsViolationWhenJoinerGetsNoAnswer() throws IOException {
    AtomicInteger unanswered = new AtomicInteger();
    UnaryOperator<World> unfriendly =
        unsent((to, message) ->
            message instanceof RingMessage.JoinReply
                && to.endpoint().host().equals("node-" + NODES)
                && unanswered.incrementAndGet() <= 60);
    Report report = repair(RepairFault.CROWD, unfriendly);
    assertThat(report.number("refused")).isPositive();
    assertThat(report.number("agreed_after_s")).isPositive();
    assertThat(report.values().get("violation"))
        .asString()
        .startsWith("refused: ")
        .contains("node-" + NODES);
  }

  @Test
  void timesWrongLookupsByStartAndSlowLookupsByArrival() {
    Entry right = lookup(1, new Arrival(peer(1), second(6)));
    Entry misled = lookup(2, new Arrival(peer(1), second(6)), new Arrival(peer(2), second(7)));
    Entry late = lookup(4, new Arrival(peer(1), second(35)));
    Entry slow = lookup(5, new Arrival(peer(1), second(11)));
    CrashLookups lookups = new CrashLookups(0, List.of(right, misled, lookup(3), late, slow));
    Report report = new Report();

    lookups.describe(report);

    assertThat(
            Stream.of("lookups", "lost", "misdelivered", "correct_after_s", "slow_until_s")
                .map(report::number))
        .containsExactly(5.0, 2.0, 1.0, 4.0, 35.0);
    assertThat(lookups.failureAfter(Duration.ofSeconds(3)).orElseThrow())
        .contains("started 4.00 s after", "within 30 s");
    assertThat(lookups.failureAfter(Duration.ofSeconds(4))).isEmpty();
  }

  private static Entry lookup(int begun, Arrival... arrivals) {
    return new Entry(peer(2), peer(1).id(), peer(1).id(), second(begun), List.of(arrivals));
  }

  private static Peer peer(int number) {
    return new Peer(Id.ofKey("peer " + number), new Endpoint("node-" + number, 7400), 1);
  }

  private static long second(int number) {
    return Duration.ofSeconds(number).toNanos();
  }
}
