package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.WritePressure;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** While a storage is behind, writers wait, and everything else goes on. */
final class WritePressureTest {
  private static final Duration TICK = Duration.ofSeconds(1);

  /** Far more than all other data, so that the size of a disk tells how many values it has. */
  private static final int LARGE = 10_000;

  private final Cluster cluster = new Cluster(2, ReplicationConfig.DEFAULT.withLog(16, 1_000_000));
  private Cluster.Node leader;
  private List<Cluster.Node> followers;

  @BeforeEach
  void grow() {
    cluster.grow(3);
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    assertThat(cluster.node(0).put("k", "before").isOk()).isTrue();
    leader = cluster.live().stream().filter(this::leadsKey).findFirst().orElseThrow();
    followers = cluster.live().stream().filter(node -> !node.equals(leader)).toList();
  }

  private boolean leadsKey(Cluster.Node node) {
    return cluster.leaders().stream()
        .anyMatch(group ->
            group.replica.range().contains(Id.ofKey("k"))
                && group.replica.node.self().equals(node.peer));
  }

  private void press(WritePressure level, List<Cluster.Node> nodes) {
    nodes.forEach(node -> node.disk.pressure(level));
    cluster.run(TICK);
  }

  private Cluster.Answer<WriteOutcome> beginPut() {
    Write write = new Write("k", WriteCondition.NONE, Optional.of(Bytes.of(new byte[LARGE])));
    return leader.write(write, Cluster.TIMEOUT);
  }

  private void assertPutIsOverloaded() {
    Failure.Kind kind = leader.put("k", "more").fold(ok -> Failure.Kind.INVALID, Failure::kind);
    assertThat(kind).isEqualTo(Failure.Kind.OVERLOADED);
  }

  @Test
  void aPutWaitsUntilTheLeadersStorageHasCaughtUp() {
    press(WritePressure.HIGH, List.of(leader));
    Cluster.Answer<WriteOutcome> put = beginPut();
    cluster.run(TICK);
    assertThat(leader.disk.bytes()).isLessThan(LARGE);

    press(WritePressure.NONE, List.of(leader));
    assertThat(put.get()).isEqualTo(Result.ok(new WriteOutcome.Written(2, false)));
  }

  @ParameterizedTest
  @EnumSource(names = {"HIGH", "STALLED"})
  void aLeaderUnderLastingPressureHandsOverAndThePutSucceeds(WritePressure level) {
    press(level, List.of(leader));

    Cluster.Answer<WriteOutcome> put = beginPut();
    cluster.run(Duration.ofSeconds(30));
    assertThat(put.get().isOk()).isTrue();
    assertThat(leadsKey(leader)).isFalse();

    press(WritePressure.NONE, List.of(leader));
    cluster.run(Duration.ofSeconds(15));
    assertThat(leadsKey(leader)).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"HIGH", "STALLED"})
  void lastingPressureFailsPutsButNotReads(WritePressure level) {
    press(level, cluster.live());
    assertPutIsOverloaded();
    assertThat(followers.get(0).get("k").isOk()).isTrue();
    assertThat(leader.delete("k").isOk()).isEqualTo(level == WritePressure.HIGH);
    assertThat(leadsKey(leader)).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"HIGH", "STALLED"})
  void aMajorityOfFollowersSlowsTheLeaderDownUntilOneRecovers(WritePressure level) {
    press(level, followers);
    // The leader learns of the pressure from the replies to this write.
    Cluster.Answer<WriteOutcome> first = beginPut();
    cluster.run(Duration.ofMillis(100));
    Cluster.Answer<WriteOutcome> second = beginPut();
    cluster.run(TICK);
    assertThat(leader.disk.bytes()).isLessThan(2 * LARGE);

    press(WritePressure.NONE, followers.subList(0, 1));
    assertThat(first.get().isOk()).isTrue();
    assertThat(second.get().isOk()).isTrue();
  }

  @Test
  void oneStalledFollowerDelaysNobodyAndCatchesUpFromTheLog() {
    Cluster.Node stalled = followers.get(0);
    press(WritePressure.STALLED, List.of(stalled));
    // Handing over its own arc writes a new term.
    cluster.run(Duration.ofSeconds(5));
    long before = stalled.disk.bytes();
    long snapshots = leader.replication.stats().snapshots();
    for (int i = 0; i < 100; i++) {
      assertThat(leader.put("k", "value " + i).isOk()).isTrue();
    }
    long messages = cluster.simulation.messages();
    cluster.run(Duration.ofSeconds(20));
    assertThat(cluster.simulation.messages() - messages).isLessThan(400);
    assertThat(stalled.disk.bytes()).isEqualTo(before);

    press(WritePressure.NONE, List.of(stalled));
    assertThat(cluster.replicasAgree()).isTrue();
    assertThat(leader.replication.stats().snapshots()).isEqualTo(snapshots);
  }
}
