package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Versioned;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node was away while all the others of its groups were replaced. */
final class LongAbsenceTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private Cluster cluster;

  private static final ReplicationConfig UNMERGED =
      ReplicationConfig.DEFAULT.withMergeAfter(Duration.ZERO);

  private Cluster.Node awayWhileOthersReplaceItsFellows(long seed, boolean theyLeave) {
    return awayWhileOthersReplaceItsFellows(new Cluster(seed), theyLeave);
  }

  private Cluster.Node awayWhileOthersReplaceItsFellows(Cluster all, boolean theyLeave) {
    cluster = all;
    cluster.grow(3);
    assertThat(cluster.settles(LIMIT)).as(cluster::describe).isTrue();
    assertThat(cluster.node(0).put("k", "v")).isInstanceOf(Result.Ok.class);
    Cluster.Node away = cluster.node(2);
    away.kill();
    cluster.run(Duration.ofSeconds(15));
    cluster.grow(9);
    assertThat(cluster.settles(LIMIT)).as(cluster::describe).isTrue();
    for (Cluster.Node fellow : List.of(cluster.node(0), cluster.node(1))) {
      if (theyLeave) {
        fellow.leave();
      } else {
        fellow.kill();
      }
      cluster.run(Duration.ofSeconds(15));
      assertThat(cluster.settles(LIMIT)).as(cluster::describe).isTrue();
    }
    return away;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  @Tag("integration")
  void returningNodeCatchesUpAfterAllItsPeersWereReplaced(long seed) {
    Cluster.Node away = awayWhileOthersReplaceItsFellows(seed, seed % 2 == 0);

    away.restart();

    assertThat(cluster.settles(LIMIT)).as(cluster::describe).isTrue();
    assertThat(cluster.replicasAgree()).isTrue();
    assertThat(away.get("k").map(Versioned::value))
        .isEqualTo(Result.ok(Optional.of(Bytes.utf8("v"))));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  @Tag("integration")
  void returningNodeDropsReplicasOfGroupsThatRemovedIt(long seed) {
    Cluster.Node away = awayWhileOthersReplaceItsFellows(new Cluster(seed, UNMERGED), true);
    List<Long> kept =
        cluster.leaders().stream()
            .filter(group -> !group.replica.configuration().includes(away.peer))
            .map(group -> group.replica.arc)
            .toList();

    away.restart();

    List<Long> stays =
        away.groups().stream().map(group -> group.replica.arc).collect(Collectors.toList());
    assertThat(stays).as("arcs that it comes back with").isNotEmpty().allMatch(kept::contains);
    assertThat(cluster.settles(LIMIT)).as(cluster::describe).isTrue();
    assertThat(away.groups()).allMatch(group -> !group.replica.isInstalling());
  }
}
