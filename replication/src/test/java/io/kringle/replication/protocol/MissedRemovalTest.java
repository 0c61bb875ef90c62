package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.messages.MemberMessage;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A follower finds out by itself that its group has removed it. */
class MissedRemovalTest {
  @Test
  void dropsReplicaThatOnlyItsOwnSettingCallsFor() {
    Cluster cluster = new Cluster(31, withReplicas(4));
    cluster.grow(4);
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();

    Cluster.Node changed = cluster.node(0);
    cluster.lost = MemberMessage.Removed.class::isInstance;
    changed.kill();
    changed.settings = withReplicas(3);
    changed.restart();
    cluster.live().forEach(node -> node.replication.learnReplicas(changed.peer, 3));
    cluster.run(Duration.ofSeconds(20));
    assertThat(surplusReplicas(cluster)).isPositive();

    cluster.lost = message -> false;
    cluster.run(Duration.ofSeconds(20));
    assertThat(surplusReplicas(cluster)).isZero();
  }

  private static ReplicationConfig withReplicas(int count) {
    return ReplicationConfig.DEFAULT.with(count, ReplicationConfig.Stop.DEFAULT);
  }

  private static int surplusReplicas(Cluster cluster) {
    return cluster.live().stream().mapToInt(node -> node.groups().size()).sum()
        - cluster.leaders().stream()
            .mapToInt(group -> group.replica.configuration().members().size())
            .sum();
  }
}
