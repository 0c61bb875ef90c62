package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.RecoveryConsent;
import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.Recovery;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Versioned;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.arcs.Subjects;
import io.kringle.replication.arcs.transfer.SnapshotTransfers;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.ring.Arc;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a node outside an arc's group says of the arc does no harm. */
final class SenderVerificationTest {
  private static final Peer STRANGER = new Peer(Id.ofKey("nobody"), new Endpoint("10.0.0.9", 9), 9);
  static final long LAST_OF_LINEAGE = (1L << 32) - 1;

  /** Without merges, so that only a forgery can change an arc. */
  private final Cluster cluster =
      new Cluster(9, ReplicationConfig.DEFAULT.withMergeAfter(Duration.ZERO));

  @ParameterizedTest
  @EnumSource
  void ignoresForgedMessagesFromUnknownNode(Forgery forgery) {
    cluster.grow(3);
    expectNothingBy(STRANGER, forgery);
  }

  @ParameterizedTest
  @EnumSource
  void ignoresForgedMessagesFromNodeOutsideGroup(Forgery forgery) {
    cluster.grow(5);
    assertThat(cluster.settles(Duration.ofSeconds(60))).as(cluster::describe).isTrue();
    Peer outside =
        cluster.live().stream()
            .map(node -> node.peer)
            .filter(peer -> !leader().replica.configuration().includes(peer))
            .findFirst()
            .orElseThrow();
    expectNothingBy(outside, forgery);
  }

  private void expectNothingBy(Peer from, Forgery forgery) {
    assertThat(cluster.settles(Duration.ofSeconds(60))).as(cluster::describe).isTrue();
    assertThat(cluster.node(0).put("k", "v")).isInstanceOf(Result.Ok.class);
    RaftGroup leader = leader();
    long term = leader.replica.term();
    List<RaftGroup> replicas = replicas(leader.replica.arc);

    for (int time = 0; time < 3; time++) {
      for (RaftGroup group : replicas) {
        Cluster.Node node = cluster.node(group.replica.node.self());
        ReplicationMessage message = forgery.of(group, from);
        node.later(Duration.ZERO, () -> node.replication.received(from, message));
      }
      cluster.run(Duration.ofSeconds(3));
      assertThat(cluster.node(time).get("k").map(Versioned::value))
          .isEqualTo(Result.ok(Optional.of(Bytes.utf8("v"))));
    }

    assertThat(replicas(leader.replica.arc)).as("the replicas").isEqualTo(replicas);
    assertThat(replicas).allMatch(group -> group.replica.isAlive() && group.replica.term() == term);
    assertThat(cluster.node(1).put("k", WriteCondition.version(1), "w"))
        .isEqualTo(Result.ok(new WriteOutcome.Written(2, false)));
    assertThat(cluster.settles(Duration.ofSeconds(10))).isTrue();
    assertThat(cluster.replicasAgree()).isTrue();
  }

  private RaftGroup leader() {
    return cluster.leaders().stream()
        .filter(group -> group.replica.range().contains(Id.ofKey("k")))
        .findFirst()
        .orElseThrow();
  }

  private List<RaftGroup> replicas(long arc) {
    List<RaftGroup> all = new ArrayList<>();
    cluster.live().forEach(node -> all.addAll(node.groups()));
    all.removeIf(group -> group.replica.arc != arc);
    return all;
  }

  @Test
  void ignoresVoteRequestWithImplausiblyHighTerm() {
    cluster.grow(3);
    assertThat(cluster.settles(Duration.ofSeconds(60))).as(cluster::describe).isTrue();
    RaftGroup leader = leader();
    Peer member =
        leader.replica.configuration().voters().stream()
            .filter(voter -> !leader.replica.node.isSelf(voter))
            .findFirst()
            .orElseThrow();
    expectNothingBy(member, Forgery.VOTE);
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "REMOVED",
        "REMOVED_BY_THE_LAST_GENERATION",
        "RECOVERED",
        "ENTRIES_OF_THE_LAST_TERM"
      })
  void ignoresMemberMessagesWithImplausiblyHighNumbers(Forgery forgery) {
    cluster.grow(3);
    assertThat(cluster.settles(Duration.ofSeconds(60))).as(cluster::describe).isTrue();
    expectNothingBy(follower(), forgery);
  }

  private Peer follower() {
    RaftGroup leader = leader();
    return leader.replica.configuration().voters().stream()
        .filter(voter -> !leader.replica.node.isSelf(voter))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void rejectsSplitEntryOutsideArcRange() {
    cluster.grow(3);
    cluster.run(Duration.ofSeconds(60));
    RaftGroup leader = leader();
    Peer follower = follower();
    RaftGroup member =
        replicas(leader.replica.arc).stream()
            .filter(group -> group.replica.node.isSelf(follower))
            .findFirst()
            .orElseThrow();
    long last = member.replica.log.last();
    for (Id elsewhere : List.of(leader.replica.range().from(), leader.replica.range().to())) {
      Entry entry = new Entry.Split(leader.replica.term(), elsewhere);
      LogMessage.Append forged =
          new LogMessage.Append(
              leader.replica.arc,
              leader.replica.generation(),
              leader.replica.term(),
              last,
              member.replica.log.lastTerm(),
              List.of(Bytes.of(leader.replica.node.codec.encode(entry))),
              last,
              1,
              0,
              0,
              Optional.empty(),
              0);
      member.inbox.received(leader.replica.node.self(), forged);
      assertThat(member.replica.log.last()).isEqualTo(last);
    }
  }

  @Test
  void rejectsSplitWithInvalidOrFutureTerm() {
    Configuration half = Configuration.first(new Arc(Id.ZERO, Id.MAX), STRANGER);
    assertThatThrownBy(() -> new PastSplit(1, 1L << 32, half))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new PastSplit(-1, 1, half))
        .isInstanceOf(IllegalArgumentException.class);
    PastSplit split = new PastSplit(1, 8, half);
    assertThatThrownBy(() ->
            new MemberMessage.Removed(
                1, half.generation(), 7, List.of(split), Optional.empty(), List.of()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("term in which a key range was split");
  }

  @Test
  void arcWithExhaustedTermsCanBeRecovered() {
    cluster.grow(3);
    assertThat(cluster.settles(Duration.ofSeconds(60))).as(cluster::describe).isTrue();
    assertThat(cluster.node(0).put("k", "v")).isInstanceOf(Result.Ok.class);
    long arc = leader().replica.arc;
    replicas(arc).forEach(group -> group.follow(LAST_OF_LINEAGE, Optional.empty()));
    cluster.run(Duration.ofSeconds(10));
    assertThat(replicas(arc)).noneMatch(group -> group.replica.isLeader());
    Cluster.Node survivor = cluster.node(replicas(arc).get(0).replica.node.self());

    Result<Recovery> recovery = survivor.recover(arc, RecoveryConsent.LOSE_WRITES);

    assertThat(recovery.map(Recovery::recovered)).isEqualTo(Result.ok(true));
    assertThat(cluster.settles(Duration.ofSeconds(60))).as(cluster::describe).isTrue();
    assertThat(cluster.node(1).get("k").map(Versioned::value))
        .isEqualTo(Result.ok(Optional.of(Bytes.utf8("v"))));
  }

  @Test
  void aStoredTermBeyondItsLineageIsCapped() {
    cluster.grow(1);
    cluster.run(Duration.ofSeconds(1));
    RaftGroup group = cluster.node(0).groups().get(0);
    ArcMeta now = group.replica.meta();
    ArcMeta poisoned =
        new ArcMeta(
            now.configuration(),
            Long.MAX_VALUE,
            Optional.empty(),
            now.base(),
            now.baseTerm(),
            now.terms(),
            now.applied(),
            false,
            Optional.empty(),
            List.of(),
            now.marks(),
            now.time(),
            0,
            ArcMeta.Age.NONE);

    ReplicationContext node = group.replica.node;
    RaftGroup read =
        new RaftGroup(
            node,
            new SnapshotTransfers(node.world, node.config.transfer()),
            new Subjects(),
            7,
            poisoned);
    read.election.campaignNow();

    assertThat(read.replica.term()).isEqualTo(LAST_OF_LINEAGE);
    assertThat(read.replica.isLeader()).isFalse();
  }

  @Test
  void unknownNodeCannotCreateReplicaOnEmptyNode() {
    cluster.grow(1);
    cluster.run(Duration.ofSeconds(5));
    Cluster.Node newcomer = cluster.add();
    cluster.partition(List.of(newcomer));
    Configuration circle = Configuration.first(Arc.CIRCLE, STRANGER);
    SnapshotMessage.InstallSnapshot offer = Forgery.offer(666, circle, 7, STRANGER, newcomer.peer);

    newcomer.later(Duration.ZERO, () -> newcomer.replication.received(STRANGER, offer));
    cluster.run(Duration.ofSeconds(5));
    assertThat(newcomer.replication.hasReplicas()).isFalse();

    cluster.heal();
    newcomer.later(Duration.ZERO, () -> newcomer.replication.received(STRANGER, offer));
    assertThat(cluster.settles(Duration.ofSeconds(60))).as(cluster::describe).isTrue();
  }
}
