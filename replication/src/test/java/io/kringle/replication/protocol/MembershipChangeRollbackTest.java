package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.testkit.SimulatedNetwork;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * A change of voters that counts on a member that has just been lost does not outlive the leader's
 * patience.
 */
class MembershipChangeRollbackTest {
  private static final Duration LONG = Duration.ofSeconds(60);

  private final Cluster cluster = new Cluster(41);

  private RaftGroup change(Cluster.Node gone) {
    RaftGroup changing = null;
    long end = cluster.simulation.now() + LONG.toNanos();
    while (changing == null && cluster.simulation.now() < end) {
      cluster.run(Duration.ofMillis(1));
      changing =
          cluster.leaders().stream()
              .filter(
                  leader -> leader.replica.configurations.latestIndex() > leader.replica.commit())
              .filter(leader -> leader.replica.configurations.applied().votes(gone.peer))
              .filter(leader -> !leader.replica.configuration().votes(gone.peer))
              .findFirst()
              .orElse(null);
    }
    assertThat(changing).as("a leader that lets go who is gone").isNotNull();
    return changing;
  }

  private Cluster.Node grown() {
    cluster.grow(4);
    assertThat(cluster.settles(LONG)).isTrue();
    assertThat(cluster.node(0).put("key", "value").isOk()).isTrue();
    return cluster.node(1);
  }

  /** Lets one voter go, and loses another one before that is decided. */
  private RaftGroup changeInVain(Cluster.Node gone) {
    gone.kill();
    RaftGroup changing = change(gone);
    Configuration before = changing.replica.configurations.applied();
    assertThat(changing.replica.configuration().voters()).hasSize(2);
    cluster.live().stream()
        .filter(node -> !changing.replica.node.isSelf(node.peer) && before.votes(node.peer))
        .findFirst()
        .orElseThrow()
        .kill();
    cluster.run(Duration.ofMillis(500));
    assertThat(changing.replica.configurations.latestIndex())
        .isGreaterThan(changing.replica.commit());
    return changing;
  }

  private void assertHeals(Cluster.Node asked) {
    assertThat(cluster.settles(LONG)).as(cluster::describe).isTrue();
    assertThat(asked.get("key").isOk()).isTrue();
  }

  @Test
  void groupHealsWhenProposedVoterIsLost() {
    Cluster.Node gone = grown();
    changeInVain(gone);
    gone.restart();
    assertHeals(gone);
  }

  @Test
  void groupHealsWhenProposedVoterIsLostAndLeaderRestarts() {
    Cluster.Node gone = grown();
    RaftGroup changing = changeInVain(gone);
    Cluster.Node leader = cluster.node(changing.replica.node.self());
    leader.kill();
    leader.restart();
    gone.restart();
    assertHeals(gone);
  }

  /** Its replica of its own arc, when it is to vote by a change that it does not know committed. */
  private static Optional<RaftGroup> voter(Cluster.Node node) {
    return node.groups().stream()
        .filter(
            group -> node.ring.leafSet().closest(group.replica.range().from()).equals(node.peer))
        .filter(group -> group.replica.configurations.latestIndex() > group.replica.commit())
        .filter(group -> group.replica.configurations.applied().learns(node.peer))
        .filter(group -> group.replica.configuration().votes(node.peer))
        .findFirst();
  }

  @Test
  void newlyAddedVoterDoesNotRevertChangeAsLeader() {
    cluster.grow(2);
    assertThat(cluster.settles(LONG)).isTrue();
    assertThat(cluster.node(0).put("key", "value").isOk()).isTrue();
    Cluster.Node newcomer = cluster.add();
    assertThat(cluster.run(() -> voter(newcomer).isPresent(), LONG)).isTrue();
    RaftGroup member = voter(newcomer).orElseThrow();
    Cluster.Node former = cluster.node(member.replica.leader().orElseThrow());
    former.kill();
    member.election.campaignNow();
    assertThat(cluster.run(() -> member.replica.isLeader(), Duration.ofSeconds(1))).isTrue();
    cluster.live().stream().filter(node -> node != newcomer).forEach(Cluster.Node::kill);
    Duration longerThanPatience = ReplicationConfig.QUORUM_TIMEOUT.multipliedBy(2);
    boolean taken =
        cluster.run(() -> !member.replica.configuration().votes(newcomer.peer), longerThanPatience);
    assertThat(taken).as("it leads those who do not elect it").isFalse();
    cluster.restartAll();
    assertHeals(former);
  }

  private static boolean isToVote(RaftGroup leader, Cluster.Node newcomer) {
    return leader.replica.configurations.applied().learns(newcomer.peer)
        && leader.replica.configuration().votes(newcomer.peer);
  }

  /**
   * The leader has proposed that a newcomer votes, is heard by one of the voters and hears neither.
   * By the time that it takes that back only the newcomer hears it, and then it is lost: three of
   * the four who are to vote live.
   */
  @Test
  void demotedVoterStillVotesForMembersUnawareOfDemotion() {
    cluster.grow(3);
    assertThat(cluster.settles(LONG)).isTrue();
    assertThat(cluster.node(0).put("key", "value").isOk()).isTrue();
    Cluster.Node newcomer = cluster.add();
    assertThat(
            cluster.run(
                () -> cluster.leaders().stream().anyMatch(each -> isToVote(each, newcomer)), LONG))
        .isTrue();
    RaftGroup leader =
        cluster.leaders().stream().filter(each -> isToVote(each, newcomer)).findFirst().get();
    List<Peer> followers =
        leader.replica.configurations.applied().voters().stream()
            .filter(voter -> !leader.replica.node.isSelf(voter))
            .toList();
    Id deposed = leader.replica.node.self().id();
    SimulatedNetwork network = cluster.simulation.network();
    followers.forEach(follower -> network.cut(follower.id(), deposed));
    network.cut(deposed, followers.get(1).id());
    cluster.run(Duration.ofMillis(500));
    network.cut(deposed, followers.get(0).id());
    assertThat(cluster.run(() -> !leader.replica.configuration().votes(newcomer.peer), LONG))
        .isTrue();
    cluster.run(Duration.ofMillis(500));
    assertThat(leader.replica.configurations.applied().learns(newcomer.peer)).isTrue();
    assertThat(cluster.node(followers.get(0)).groups())
        .filteredOn(group -> group.replica.arc == leader.replica.arc)
        .allMatch(group -> group.replica.configuration().votes(newcomer.peer))
        .isNotEmpty();

    cluster.node(leader.replica.node.self()).kill();
    network.heal();
    assertHeals(newcomer);
  }
}
