package io.kringle.workloads.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.node.Schemas;
import io.kringle.replication.messages.ElectionMessage.VoteReply;
import io.kringle.replication.messages.RecordMessage.KeyPage;
import io.kringle.ring.Codec;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.messages.RoutingMessage.Reply;
import io.kringle.sim.Measurements;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.faults.FaultKind;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.SeedRuns;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.testkit.ForwardingWorld;
import io.kringle.testkit.TestSize;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The store under faults of every kind, and whether what is checked would notice a bug. */
@Tag("long")
class StoreRunTest {
  private static final Set<FaultKind> ALL = EnumSet.allOf(FaultKind.class);

  /** The faults that existed when the seeds for merges were found. */
  private static final Set<FaultKind> EARLIER_FAULTS =
      FaultKind.parse(
          "crash,disk-loss,join,leave,pause,suspension,drift,loss,duplication,reordering,partition,slow-disk,full-disk,bit-rot");

  private static RunResult run(long seed, WorldFilter filter) {
    return new StoreRun(RunConfig.of(seed, ALL).with(WorkloadOption.CLIENT_NODES, 0).with(filter))
        .run();
  }

  @Test
  void storeGuaranteesHoldUnderAllFaults() {
    int seeds = TestSize.of(6, 20);
    SeedRuns report =
        SeedRuns.run(StoreRun.WORKLOAD::run, RunConfig.of(1, ALL), seeds, 2, result -> {});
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
   * What each of them has found was mended; without what mended it, it failed. A seed is another
   * run whenever protocols or faults change, so what can be told without one has a test of its own.
   */
  @ParameterizedTest(name = "seed {0}: {1}")
  @CsvSource({
    "26, a member that a snapshot or its removal took past a split was none of the other half",
    "256, the same",
    "370, the same",
    "13, a voter was removed while the remaining ones were no majority",
    "130, a voter that lagged behind was not filled while a change waited for it",
    "377, a node that was still leaving when the faults stopped was not started again",
    "229, damage was never mended where the other members had passed a split",
    "378, a paused leader's clock went by an entry that was taken back",
    "548, a leader that restarted without the end of its log was still followed",
    "180, an offer from before a split came late and took the half back that was here already",
    "1834, the same",
    "4492, voters were proposed that had answered a moment ago and were gone",
    "4745, the same",
    "7115, a newcomer was made a voter and lost, beside one that was lost before",
    "841, a removed member with an uncommitted change of its own was not told",
    "8199, a removed member was added again by a leader that had not heard of it",
    "382, a voter added by a change took it back and led members that did not elect it",
    "9621, a change with lost voters was never taken back after its leader had restarted",
    "1950, a member that had lost its vote elected no member that had not heard of it",
    "940035, a member heeded no newcomer where none of its fellows had a replica any more",
    "940383, a member asked both lives of another in turn, over and over again",
    "71647, an old copy went on in all arcs, as one of them had two voters, and undid a split",
    "14, a late replica was never told that its arc had been merged",
    "292, the nodes that had its ids by then were not those that the ring would have keep them",
    "330, what had its ids before was taken for what had them last",
    "300305, a late member could not confirm what had the later ids of its arc",
    "300406, one node's useless word to a late member kept another's from use",
    "400203, an arc waited for good to be merged with one that had ended otherwise",
    "401499, a learner with an old copy of its disk was made a voter where each vote was needed",
    "713105, late members of an arc that was over hid from each other what had its place",
    "714593, several late replicas of one node asked the same few nodes for ever",
    "1550, a voter waited for a lost one and did not know that a learner had become a third",
    "2700, two nodes that had left for good became voters again before they ended",
    "13002302, a learner that was as late kept a late voter from believing the last sound one",
    "740708, an old copy waited for a voter that its arc had replaced since",
    "714723, a node with an old copy of its disk was in doubt no more when it started again"
  })
  void regressionSeedsPass(long seed, String bug) {
    assertThat(runWithoutCounter(seed, ALL).violation()).as(bug).isEmpty();
  }

  /**
   * These seeds were found without counting clients and client nodes, which would make them
   * different runs.
   */
  private static RunResult runWithoutCounter(long seed, Set<FaultKind> faults) {
    return new StoreRun(
            RunConfig.of(seed, faults)
                .with(WorkloadOption.CLIENT_NODES, 0)
                .with(StoreRun.COUNTING_CLIENTS, 0))
        .run();
  }

  /** Found with fewer kinds of faults, in merges of arcs. */
  @ParameterizedTest(name = "seed {0}: {1}")
  @CsvSource({
    "200, a late member heard that its arc had been merged and missed an arc split off before",
    "216, the arcs that had its ids by then were never all confirmed",
    "537, the clock of a merged arc was as late as all members of one had been down"
  })
  void regressionSeedsForArcMergesPass(long seed, String bug) {
    assertThat(runWithoutCounter(seed, EARLIER_FAULTS).violation()).as(bug).isEmpty();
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
        SeedRuns.run(StoreRun.WORKLOAD::run, RunConfig.of(1, Set.of()), 2, 2, result -> {})
            .measurements();
    assertThat(counts.count(StoreHistory.OK) + counts.count(StoreHistory.CONFLICT))
        .isEqualTo(counts.count(StoreHistory.OPERATIONS));
    assertThat(counts.count(StoreHistory.WITHIN_REACH))
        .isEqualTo(counts.count(StoreHistory.OPERATIONS));
    assertThat(counts.count(StoreHistory.LATE)).isZero();
  }

  @Test
  void detectsMemberThatVotesForEveryCandidate() {
    WorldFilter lenient =
        (self, world, node) ->
            new ForwardingWorld(world) {
              @Override
              public boolean send(Peer to, Message message) {
                return super.send(
                    to, message instanceof VoteReply reply ? granted(reply) : message);
              }
            };
    assertFound(lenient, 50);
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
    RunConfig config = RunConfig.of(1, Set.of()).with(WorkloadOption.SECONDS, 5).with(wrong);
    assertThat(new StoreRun(config).run().violation().orElseThrow()).contains(violation);
  }

  private static VoteReply granted(VoteReply reply) {
    return new VoteReply(
        reply.arc(),
        reply.generation(),
        reply.term(),
        reply.pre(),
        reply.asked(),
        true,
        Optional.empty());
  }

  /** Some seed fails because of the bug, and does not without it. */
  private static void assertFound(WorldFilter bug, int seeds) {
    for (long seed = 1; seed <= seeds; seed++) {
      Optional<String> wrong = run(seed, bug).violation();
      if (wrong.isPresent()) {
        assertThat(run(seed, WorldFilter.NONE).violation())
            .as("seed %d without it", seed)
            .isEmpty();
        return;
      }
    }
    throw new AssertionError("not found by seeds 1 to " + seeds);
  }
}
