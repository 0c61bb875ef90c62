package io.kringle.workloads.pubsub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.pubsub.messages.TreeMessage;
import io.kringle.replication.ledgers.LedgerMessage;
import io.kringle.ring.Codec;
import io.kringle.ring.ForwardingWorld;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.messages.RoutingMessage.Hop;
import io.kringle.sim.FaultKind;
import io.kringle.sim.Measurements;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.SeedRuns;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.testkit.TestSize;
import io.kringle.workloads.SeedSearch;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Topics under random faults. */
@Tag("long")
class TopicsRunTest {
  private static RunResult run(long seed) {
    return run(SeedSearch.underAllFaults(seed).with(WorkloadOption.CLIENT_NODES, 0));
  }

  private static RunResult run(RunConfig config) {
    return TopicsDriver.WORKLOAD.run(config);
  }

  private static RunResult briefRun(long seed) {
    return run(SeedSearch.brief(seed));
  }

  @Test
  void survivingSubscriberGetsEachMessageOnceInOrder() {
    // The three seeds from 5 on have both narrow and wide trees.
    int seeds = TestSize.of(3, 20);
    SeedRuns report =
        SeedRuns.run(
            TopicsDriver.WORKLOAD::run,
            SeedSearch.underAllFaults(5)
                .with(WorkloadOption.NODES, 6)
                .with(TopicsDriver.SUBSCRIBERS, 16),
            seeds,
            2,
            result -> {});
    assertThat(report.violations()).isEmpty();
    Measurements counts = report.measurements();
    assertThat(counts.count(TopicsChecker.PUBLISHED)).isGreaterThan(50L * seeds);
    assertThat(counts.count(TopicsChecker.DELIVERED))
        .isGreaterThan(4 * counts.count(TopicsChecker.PUBLISHED));
    assertThat(counts.count(TopicsChecker.ANYCASTS)).isGreaterThan(15L * seeds);

    assertThat(counts.count(TopicsChecker.HANDLED))
        .isGreaterThan(counts.count(TopicsChecker.PUBLISHED) / 4);
    assertThat(counts.count(TopicsChecker.HANDLED_AGAIN)).isPositive();
    assertThat(counts.count(TopicsChecker.DEAD_LETTERS)).isGreaterThan(2L * seeds);
    assertThat(counts.count(TopicsChecker.MAX_DEPTH)).isGreaterThan(2);
    assertThat(counts.count(TopicsChecker.MAX_FAN_OUT)).isGreaterThan(2);
    assertThat(TopicsChecker.DELIVERY_P50.of(report.measurements()))
        .isPositive()
        .isLessThan(TopicsChecker.DELIVERY_P99.of(report.measurements()));
  }

  @Test
  void everyFourthSeedBundlesAppendsAndDeliveriesOfSeveralTopics() {
    Codec codec = new KryoCodec(Schemas.all());
    AtomicInteger bundles = new AtomicInteger();
    AtomicInteger deliveries = new AtomicInteger();
    WorldFilter counting =
        (self, world, node) ->
            new ForwardingWorld(world) {
              @Override
              public boolean send(Peer to, Message message) {
                if (message instanceof Hop hop
                    && codec.decode(hop.body().array()) instanceof LedgerMessage.AddAll) {
                  bundles.incrementAndGet();
                } else if (message instanceof TreeMessage.MessageBundle) {
                  deliveries.incrementAndGet();
                }
                return super.send(to, message);
              }
            };
    for (long seed = 4; seed <= 20; seed += 4) {
      assertThat(run(SeedSearch.hectic(seed, "", 6, 10).with(counting)).violation()).isEmpty();
    }
    assertThat(bundles).hasValueGreaterThan(50);
    assertThat(deliveries).hasValueGreaterThan(50);
  }

  /** Seeds that once found a bug. Most are other runs by now, so only large tests run them all. */
  @ParameterizedTest(name = "seed {0}: {1}")
  @MethodSource("regressionSeeds")
  void regressionSeedsPass(long seed, String bug) {
    assertThat(run(seed).violation()).as(bug).isEmpty();
  }

  static Stream<Arguments> regressionSeeds() {
    return Stream.of(
            arguments(79, "an audit waited for minutes for an answer that was lost"),
            arguments(
                90,
                "a group began anew when a dispatcher that was none any more had buried its place"),
            arguments(1697, "a disk rotted under a newcomer that was the last to stay"),
            arguments(2715, "a leader went on applying over what its disk had not taken"),
            arguments(4330, "a leader went on applying over what its disk had not taken"))
        .limit(TestSize.of(1, Integer.MAX_VALUE));
  }

  /** The same, found with all kinds of faults. */
  @ParameterizedTest(name = "seed {0}: {1}")
  @MethodSource("regressionSeedsUnderAllFaults")
  void regressionSeedsPassUnderAllFaults(long seed, String bug) {
    assertThat(run(seed).violation()).as(bug).isEmpty();
  }

  static Stream<Arguments> regressionSeedsUnderAllFaults() {
    return Stream.of(
            arguments(
                496, "a node refused a message and then published a copy of the same request"),
            arguments(
                1741,
                "a learner waited for an answer about its disk from voters that had left for good"),
            arguments(
                2294, "two late members next to an arc kept each other from believing its leader"),
            arguments(1008054, "the rollback of a merge was lost and the arc took no write again"),
            arguments(
                4000083,
                "a root missed what another node appended between a split and the hand-over"),
            arguments(
                4000181,
                "a message that each member had once left unacknowledged reached no handler again"),
            arguments(
                5005086,
                "a new leader offered its arc for ever as it was before a split that the receiver"
                    + " knew"),
            arguments(12008051, "a node that was paused for half a minute heard a flood again"))
        .limit(TestSize.of(1, Integer.MAX_VALUE));
  }

  /** Its broadcast was to reach a node that the others were just about to miss. */
  @Test
  void runWaitsForSuspendedSubscriberAfterFaultsEnd() {
    Set<FaultKind> faults = EnumSet.of(FaultKind.PAUSE, FaultKind.SUSPENSION);
    assertThat(run(RunConfig.of(428, faults).with(WorkloadOption.SECONDS, 5)).violation())
        .isEmpty();
  }

  @Test
  void sameSeedReproducesRun() {
    RunResult one = briefRun(5);
    RunResult same = briefRun(5);
    assertThat(same.traceHash()).isEqualTo(one.traceHash()).isNotEqualTo(briefRun(6).traceHash());
    assertThat(TopicsDriver.WORKLOAD.figures())
        .allMatch(figure -> figure.of(same.measurements()) == figure.of(one.measurements()));
  }

  @Test
  void deliveryLatencyIsLowWithoutFaults() {
    SeedRuns report =
        SeedRuns.run(
            TopicsDriver.WORKLOAD::run,
            SeedSearch.hectic(1, "", 6, 20),
            TestSize.of(1, 2),
            2,
            result -> {});
    assertThat(report.violations()).isEmpty();
    assertThat(TopicsChecker.DELIVERY_P99.of(report.measurements())).isLessThan(1_500);
    assertThat(report.measurements().count(TopicsChecker.HANDLED)).isPositive();
  }

  @Test
  void anAnycastFailsIfTheOnlySubscriberRefusesIt() {
    RunResult result = run(SeedSearch.hectic(1, "", 3, 5).with(TopicsDriver.SUBSCRIBERS, 1));

    assertThat(result.violation()).isEmpty();
    assertThat(result.measurements().count(TopicsChecker.NO_ACCEPTOR)).isPositive();
  }
}
