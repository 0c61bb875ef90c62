package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.ArcStatus;
import io.kringle.replication.arcs.ArcHealthCheck;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node that was let go does not serve those who have not heard of that. */
class RemovedReplicasTest {
  private static final int FIRST = 6;
  private static final int NODES = 14;

  private final Cluster cluster = new Cluster(31);

  /** As each arc was when there were few nodes. */
  private final Map<Long, ArcStatus> before = new TreeMap<>();

  private final Map<Long, Long> generations = new TreeMap<>();
  private Cluster.Node released;
  private long arc;

  @BeforeEach
  void letOneMemberGo() {
    cluster.grow(FIRST);
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    for (RaftGroup leader : cluster.leaders()) {
      before.put(leader.replica.arc, ArcHealthCheck.status(leader));
      generations.put(leader.replica.arc, leader.replica.generation());
    }
    cluster.grow(NODES);
    cluster.run(Duration.ofSeconds(1));
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    for (RaftGroup leader : cluster.leaders()) {
      Optional<Cluster.Node> former =
          cluster.live().stream().filter(node -> wasLetGo(node, leader)).findFirst();
      if (former.isPresent()) {
        released = former.get();
        arc = leader.replica.arc;
      }
    }
    assertThat(released).as("a former voter").isNotNull();
  }

  private boolean wasLetGo(Cluster.Node node, RaftGroup leader) {
    ArcStatus then = before.get(leader.replica.arc);
    return then != null
        && then.members().contains(node.peer)
        && !then.leader().equals(Optional.of(node.peer.id()))
        && !leader.replica.configuration().includes(node.peer);
  }

  private Peer formerLeader() {
    return cluster.live().stream()
        .map(node -> node.peer)
        .filter(peer -> before.get(arc).leader().orElseThrow().equals(peer.id()))
        .findFirst()
        .orElseThrow();
  }

  /** What its leader would have sent then, had it been cut off since. */
  private SnapshotMessage.InstallSnapshot offerFromBefore() {
    ArcStatus then = before.get(arc);
    Configuration configuration =
        new Configuration(
            then.arc().from(),
            then.arc().to(),
            generations.get(arc),
            then.members(),
            List.of(),
            Optional.empty());
    return new SnapshotMessage.InstallSnapshot(
        arc,
        configuration.generation(),
        then.term(),
        true,
        then.applied(),
        then.term(),
        List.of(),
        configuration,
        List.of(),
        ArcMarks.NONE,
        0);
  }

  private void expectNotTaken() {
    List<ReplicationMessage> replies = new ArrayList<>();
    cluster.tap =
        message -> {
          if (message instanceof SnapshotMessage.SnapshotStatus standing && standing.arc() == arc) {
            replies.add(standing);
          }
        };
    released.later(
        Duration.ZERO, () -> released.replication.received(formerLeader(), offerFromBefore()));
    cluster.run(Duration.ofMillis(100));
    assertThat(released.groups()).noneMatch(group -> group.replica.arc == arc);
    assertThat(replies).isEmpty();
  }

  @Test
  void removedReplicaRejectsSnapshotFromFormerLeader() {
    expectNotTaken();
  }

  @Test
  void removedReplicaStillRejectsFormerLeaderAfterRestart() {
    released.kill();
    released.restart();
    assertThat(cluster.settles(Duration.ofSeconds(60))).as(cluster::describe).isTrue();
    expectNotTaken();
  }

  @Test
  void removedReplicaRepliesToFormerLeaderWithNewerTerm() {
    List<LogMessage.AppendReply> replies = new ArrayList<>();
    cluster.tap =
        message -> {
          if (message instanceof LogMessage.AppendReply reply && reply.arc() == arc) {
            replies.add(reply);
          }
        };
    ArcStatus then = before.get(arc);
    LogMessage.Append append =
        new LogMessage.Append(
            arc,
            generations.get(arc),
            0,
            then.applied(),
            0,
            List.of(),
            0,
            1,
            0,
            0,
            Optional.empty(),
            0);
    released.later(Duration.ZERO, () -> released.replication.received(formerLeader(), append));
    cluster.run(Duration.ofMillis(20));
    assertThat(replies)
        .anySatisfy(reply -> {
          assertThat(reply.accepted()).isFalse();
          assertThat(reply.term()).isGreaterThanOrEqualTo(then.term());
        });
  }

  @Test
  void removedReplicaCanBeAddedToGroupAgain() {
    for (int i = FIRST; i < NODES; i++) {
      cluster.node(i).leave();
      cluster.run(Duration.ofSeconds(1));
      assertThat(cluster.settles(Duration.ofSeconds(60))).as(cluster::describe).isTrue();
    }
    assertThat(released.groups()).anyMatch(group -> group.replica.arc == arc);
  }

  /** It may have a change of its own that was never committed. */
  @Test
  void nonMemberWithSameGenerationIsToldOfItsRemoval() {
    List<MemberMessage.Removed> replies = new ArrayList<>();
    cluster.tap =
        message -> {
          if (message instanceof MemberMessage.Removed removed && removed.arc() == arc) {
            replies.add(removed);
          }
        };
    Cluster.Node leader =
        cluster.live().stream()
            .filter(node -> node.groups().stream().anyMatch(this::isLed))
            .findFirst()
            .orElseThrow();
    long same =
        leader.groups().stream()
            .filter(this::isLed)
            .mapToLong(group -> group.replica.generation())
            .sum();
    leader.later(
        Duration.ZERO,
        () ->
            leader.replication.received(
                released.peer, new MemberMessage.StaleCheck(arc, same, 1, Optional.empty())));
    cluster.run(Duration.ofMillis(20));
    assertThat(replies).anyMatch(removed -> removed.generation() == same);
  }

  private boolean isLed(RaftGroup group) {
    return group.replica.arc == arc && group.replica.isLeader();
  }
}
