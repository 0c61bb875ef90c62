package io.kringle.workloads.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.node.Schemas;
import io.kringle.replication.records.RecordMessage.KeyPage;
import io.kringle.ring.Codec;
import io.kringle.ring.ForwardingWorld;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.messages.RoutingMessage.Reply;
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
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The store under faults of every kind, and whether what is checked would notice a bug. */
@Tag("long")
class StoreRunTest {
  private static final Set<FaultKind> ALL = EnumSet.allOf(FaultKind.class);

  /** The faults that existed when the seeds for merges were found. */
  private static final Set<FaultKind> EARLIER_FAULTS =
      FaultKind.parse(
          "crash,disk-loss,join,leave,pause,suspension,drift,loss,duplication,reordering,partition,slow-disk,full-disk,bit-rot");

  private static RunResult run(long seed, WorldFilter filter) {
    return StoreDriver.WORKLOAD.run(SeedSearch.brief(seed).with(filter));
  }

  @Test
  void storeGuaranteesHoldUnderAllFaults() {
    int seeds = TestSize.of(3, 20);
    SeedRuns report =
        SeedRuns.run(
            StoreDriver.WORKLOAD::run, SeedSearch.underAllFaults(1), seeds, 2, result -> {});
    assertThat(report.violations()).isEmpty();
    assertThat(report.measurements().count(StoreHistory.LOST_WRITES)).isZero();
    Measurements counts = report.measurements();
    assertThat(counts.count(StoreHistory.OK)).isGreaterThan(250L * seeds);
    assertThat(counts.count(StoreHistory.CONFLICT)).isPositive();
    assertThat(counts.count(StoreHistory.UNKNOWN)).isPositive();
    assertThat(counts.count(StoreHistory.OPERATIONS))
        .isEqualTo(
            counts.count(StoreHistory.OK)
                + counts.count(StoreHistory.CONFLICT)
                + counts.count(StoreHistory.UNAVAILABLE)
                + counts.count(StoreHistory.UNKNOWN));
    assertThat(counts.count(StoreHistory.WITHIN_REACH)).isGreaterThan(250L * seeds);
    assertThat(StoreHistory.LATE_SHARE.of(counts)).isLessThan(0.01);
  }

  /**
   * Seeds that once found a bug. A seed is another run whenever protocols or faults change, so most
   * are now as good as any other seed, and only large tests run them all. What can be told without
   * a seed has a test of its own.
   */
  @ParameterizedTest(name = "seed {0}: {1}")
  @MethodSource("regressionSeeds")
  void regressionSeedsPass(long seed, String bug) {
    assertThat(runWithoutCounter(seed, ALL).violation()).as(bug).isEmpty();
  }

  static Stream<Arguments> regressionSeeds() {
    return Stream.of(
            arguments(
                26,
                "a member that a snapshot or its removal took past a split was none of the other"
                    + " half"),
            arguments(256, "the same"),
            arguments(370, "the same"),
            arguments(13, "a voter was removed while the remaining ones were no majority"),
            arguments(
                130, "a voter that lagged behind was not filled while a change waited for it"),
            arguments(
                377, "a node that was still leaving when the faults stopped was not started again"),
            arguments(229, "damage was never mended where the other members had passed a split"),
            arguments(378, "a paused leader's clock went by an entry that was taken back"),
            arguments(548, "a leader that restarted without the end of its log was still followed"),
            arguments(
                180,
                "an offer from before a split came late and took the half back that was here"
                    + " already"),
            arguments(1834, "the same"),
            arguments(4492, "voters were proposed that had answered a moment ago and were gone"),
            arguments(4745, "the same"),
            arguments(
                7115, "a newcomer was made a voter and lost, beside one that was lost before"),
            arguments(841, "a removed member with an uncommitted change of its own was not told"),
            arguments(
                8199, "a removed member was added again by a leader that had not heard of it"),
            arguments(
                382,
                "a voter added by a change took it back and led members that did not elect it"),
            arguments(
                9621,
                "a change with lost voters was never taken back after its leader had restarted"),
            arguments(
                1950, "a member that had lost its vote elected no member that had not heard of it"),
            arguments(
                940035,
                "a member heeded no newcomer where none of its fellows had a replica any more"),
            arguments(940383, "a member asked both lives of another in turn, over and over again"),
            arguments(
                71647,
                "an old copy went on in all arcs, as one of them had two voters, and undid a"
                    + " split"),
            arguments(14, "a late replica was never told that its arc had been merged"),
            arguments(
                292,
                "the nodes that had its ids by then were not those that the ring would have keep"
                    + " them"),
            arguments(330, "what had its ids before was taken for what had them last"),
            arguments(300305, "a late member could not confirm what had the later ids of its arc"),
            arguments(300406, "one node's useless word to a late member kept another's from use"),
            arguments(
                400203, "an arc waited for good to be merged with one that had ended otherwise"),
            arguments(
                401499,
                "a learner with an old copy of its disk was made a voter where each vote was"
                    + " needed"),
            arguments(
                713105,
                "late members of an arc that was over hid from each other what had its place"),
            arguments(
                714593, "several late replicas of one node asked the same few nodes for ever"),
            arguments(
                1550,
                "a voter waited for a lost one and did not know that a learner had become a third"),
            arguments(
                2700, "two nodes that had left for good became voters again before they ended"),
            arguments(
                13002302,
                "a learner that was as late kept a late voter from believing the last sound one"),
            arguments(740708, "an old copy waited for a voter that its arc had replaced since"),
            arguments(
                714723,
                "a node with an old copy of its disk was in doubt no more when it started again"))
        .limit(TestSize.of(1, Integer.MAX_VALUE));
  }

  /**
   * These seeds were found without counting clients and client nodes, which would make them
   * different runs.
   */
  private static RunResult runWithoutCounter(long seed, Set<FaultKind> faults) {
    return StoreDriver.WORKLOAD.run(
        RunConfig.of(seed, faults)
            .with(WorkloadOption.CLIENT_NODES, 0)
            .with(WorkloadOption.SECONDS, TestSize.of(15, 40))
            .with(StoreDriver.COUNTING_CLIENTS, 0));
  }

  /** Found with fewer kinds of faults, in merges of arcs. */
  @ParameterizedTest(name = "seed {0}: {1}")
  @MethodSource("regressionSeedsForArcMerges")
  void regressionSeedsForArcMergesPass(long seed, String bug) {
    assertThat(runWithoutCounter(seed, EARLIER_FAULTS).violation()).as(bug).isEmpty();
  }

  static Stream<Arguments> regressionSeedsForArcMerges() {
    return Stream.of(
            arguments(
                200,
                "a late member heard that its arc had been merged and missed an arc split off"
                    + " before"),
            arguments(216, "the arcs that had its ids by then were never all confirmed"),
            arguments(
                537, "the clock of a merged arc was as late as all members of one had been down"))
        .limit(TestSize.of(1, Integer.MAX_VALUE));
  }

  @Test
  void sameSeedReproducesRun() {
    RunResult first = run(5, WorldFilter.NONE);
    assertThat(first).usingRecursiveComparison().isEqualTo(run(5, WorldFilter.NONE));
    assertThat(first.traceHash()).isNotEqualTo(run(6, WorldFilter.NONE).traceHash());
  }

  @Test
  void withoutFaultsEveryOperationCompletesInTime() {
    Measurements counts =
        SeedRuns.run(
                StoreDriver.WORKLOAD::run,
                SeedSearch.hectic(1, "", 4, 10),
                TestSize.of(1, 4),
                2,
                result -> {})
            .measurements();
    assertThat(counts.count(StoreHistory.OK) + counts.count(StoreHistory.CONFLICT))
        .isEqualTo(counts.count(StoreHistory.OPERATIONS));
    assertThat(counts.count(StoreHistory.WITHIN_REACH))
        .isEqualTo(counts.count(StoreHistory.OPERATIONS));
    assertThat(counts.count(StoreHistory.LATE)).isZero();
  }

  @ParameterizedTest
  @CsvSource({"omits keys, not linearizable", "miscounts, the count of"})
  void detectsLeaderThatReturnsWrongScanResults(String bug, String violation) {
    Codec codec = new KryoCodec(Schemas.all());
    WorldFilter wrong =
        (self, world, node) ->
            new ForwardingWorld(world) {
              @Override
              public boolean send(Peer to, Message message) {
                if (message instanceof Reply reply
                    && codec.decode(reply.body().array()) instanceof KeyPage page) {
                  KeyPage forged =
                      bug.equals("miscounts")
                          ? new KeyPage(page.records(), page.count() + 1, page.end(), page.next())
                          : new KeyPage(List.of(), page.count(), page.end(), page.next());
                  return super.send(
                      to,
                      new Reply(reply.request(), reply.acked(), Bytes.of(codec.encode(forged))));
                }
                return super.send(to, message);
              }
            };
    RunConfig config = SeedSearch.hectic(1, "", 3, 5).with(wrong);
    assertThat(StoreDriver.WORKLOAD.run(config).violation().orElseThrow()).contains(violation);
  }
}
