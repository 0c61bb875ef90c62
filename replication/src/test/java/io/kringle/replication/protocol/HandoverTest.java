package io.kringle.replication.protocol;

import static io.kringle.replication.protocol.Outcomes.failureOf;
import static io.kringle.replication.protocol.Outcomes.kindOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.UnavailableArc;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Leaving a ring for good, and the risks that a node reports before it stops. */
final class HandoverTest {
  private static final Duration WITHIN = Duration.ofSeconds(20);

  /** One arc per node, and one more as the ring is also divided at id zero. */
  private static final int ARCS_OF_THREE_NODES = 4;

  private static Result<Integer> leave(Cluster.Node node, boolean forced) {
    return node.call(
        done -> node.replication.handover().leave(forced, WITHIN, Optional::empty, done));
  }

  private static Cluster.Answer<Integer> beginLeaving(Cluster.Node node, boolean forced) {
    Cluster.Answer<Integer> answer = new Cluster.Answer<>();
    node.later(
        Duration.ZERO,
        () -> node.replication.handover().leave(forced, WITHIN, Optional::empty, answer));
    return answer;
  }

  private static Operator ringWithoutMajority() {
    Operator ring = Operator.ofRing(3);
    ring.cluster().node(1).kill();
    ring.cluster().node(2).kill();
    ring.cluster().run(Duration.ofSeconds(3));
    return ring;
  }

  private static boolean isSoleVoter(Cluster.Node node, long incarnation) {
    List<ArcStorage.Meta> metas = node.replication.node.storage.metas();
    return SoleVoter.ofAny(metas, Cluster.codec(), node.peer.id(), incarnation);
  }

  @Test
  void aNodeHandsAllReplicasOverIfEnoughNodesRemain() {
    Operator ring = Operator.ofRing(4);
    List<String> keys = ring.fill(10);
    Cluster.Node node = ring.cluster().node(3);
    Handover handover = node.replication.handover();
    assertThat(handover.obstaclesToLeaving()).isEmpty();
    assertThat(handover.stopRisks(false)).isEmpty();
    assertThat(handover.stopRisks(true))
        .singleElement()
        .asString()
        .startsWith(node.groups().size() + " arcs (key ranges) were not handed over");

    assertThat(leave(node, false)).isEqualTo(Result.ok(0));

    assertThat(node.groups()).isEmpty();
    assertThat(handover.stopRisks(true)).isEmpty();
    node.kill();
    ring.settle();
    assertThat(keys).allMatch(key -> ring.get(key).value().isPresent());
  }

  @Test
  void leavingTooFewNodesBehindNeedsForce() {
    Cluster.Node node = Operator.ofRing(3).node();
    String reason = "only 2 nodes would remain, but each record needs 3 replicas";

    assertThat(node.replication.handover().obstaclesToLeaving()).containsExactly(reason);
    assertThat(failureOf(leave(node, false)).message()).contains(reason);
    assertThat(leave(node, true)).isEqualTo(Result.ok(0));
  }

  @Test
  void theOnlyNodeCannotLeaveEvenByForce() {
    Cluster.Node node = Operator.ofRing(1).node();

    assertThat(kindOf(leave(node, true))).isEqualTo(Failure.Kind.REFUSED);
    assertThat(node.replication.handover().obstaclesToLeaving())
        .containsExactly("this is the only node, so all records would be lost");
    assertThat(node.replication.handover().stopRisks(true)).isEmpty();
  }

  @Test
  void ofTwoNodesThatCannotBothLeaveTheLowerIdDoes() {
    Cluster cluster = Operator.ofRing(4).cluster();
    List<Cluster.Node> byId = List.copyOf(cluster.nodes.values());
    Cluster.Answer<Integer> lower = beginLeaving(byId.get(0), false);
    Cluster.Answer<Integer> higher = beginLeaving(byId.get(1), false);

    cluster.run(() -> lower.isReachable() && higher.isReachable(), WITHIN);

    assertThat(lower.get()).isEqualTo(Result.ok(0));
    assertThat(kindOf(higher.get())).isEqualTo(Failure.Kind.REFUSED);
  }

  @Test
  void withoutAMajorityLeavingTimesOutAndKeepsTheReplicas() {
    Cluster.Node node = ringWithoutMajority().node();
    Handover handover = node.replication.handover();

    assertThat(handover.obstaclesToLeaving()).anyMatch(line -> line.contains("lost the majority"));
    assertThat(handover.stopRisks(true))
        .singleElement()
        .asString()
        .contains("no majority without this node");
    Failure failure = failureOf(leave(node, true));
    assertThat(failure.kind()).isEqualTo(Failure.Kind.TIMEOUT);
    assertThat(failure.message()).contains("none is reachable");
    assertThat(node.groups()).hasSize(ARCS_OF_THREE_NODES);
  }

  @Test
  void aNodeLeavesOnceAtATimeAndMayCancel() {
    Cluster.Node node = ringWithoutMajority().node();
    Cluster.Answer<Integer> first = beginLeaving(node, true);

    assertThat(kindOf(leave(node, true))).isEqualTo(Failure.Kind.OVERLOADED);
    node.replication.handover().cancelLeave();

    assertThat(kindOf(first.get())).isEqualTo(Failure.Kind.CLOSED);
    assertThat(node.replication.node.isDeparting(node.peer)).isFalse();
  }

  @Test
  void anOutageIsOverdueOnceItOutlastsAnElection() {
    Operator ring = ringWithoutMajority();
    Replication replication = ring.node().replication;
    assertThat(replication.unavailableArcs())
        .hasSize(ARCS_OF_THREE_NODES)
        .noneMatch(UnavailableArc::isOverdue);

    ring.cluster().run(UnavailableArc.MAX_ELECTION_TIME);

    assertThat(replication.unavailableArcs())
        .hasSize(ARCS_OF_THREE_NODES)
        .allMatch(UnavailableArc::isOverdue)
        .noneMatch(UnavailableArc::isBlocked);
    assertThat(replication.unavailableArcs().get(0).members())
        .filteredOn(UnavailableArc.Member::isReachable)
        .map(UnavailableArc.Member::peer)
        .containsExactly(ring.node().peer);
    ring.cluster().restartAll();
    ring.settle();
    assertThat(replication.unavailableArcs()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1, true", "2, false", "3, false"})
  void onlyALoneNodeIsTheSoleVoterOfAnArc(int nodes, boolean expected) {
    Cluster.Node node = Operator.ofRing(nodes).node();

    assertThat(isSoleVoter(node, node.peer.incarnation())).isEqualTo(expected);
    assertThat(isSoleVoter(node, node.peer.incarnation() + 1)).isFalse();
  }
}
