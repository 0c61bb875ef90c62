package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Write;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two new rings merge by comparing whether they are empty, so that must not fluctuate. */
class EmptinessTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final Cluster cluster = new Cluster(1);

  /** In a ring that is a few seconds old, new leaders also save the clocks of their arcs. */
  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void electionsAndMembershipChangesLeaveNodeEmpty(int ageSeconds) {
    cluster.grow(1);
    cluster.run(Duration.ofSeconds(ageSeconds));
    cluster.grow(4);

    assertThat(hasHeldData(cluster)).isFalse();
    assertThat(cluster.leaders()).hasSize(4);
  }

  @Test
  void auditsLeaveNodeEmpty() {
    Cluster audited =
        new Cluster(1, ReplicationConfig.DEFAULT.withAuditEvery(Duration.ofSeconds(5)));
    audited.grow(2);

    assertThat(hasHeldData(audited)).isFalse();
  }

  private static boolean hasHeldData(Cluster ring) {
    return ring.run(
        () -> ring.live().stream().anyMatch(node -> !node.replication.isEmpty()), LIMIT);
  }

  @Test
  void nodeIsNotEmptyOnceWriteIsLogged() {
    cluster.grow(3);
    assertThat(cluster.settles(LIMIT)).isTrue();
    Cluster.Node node = cluster.node(0);
    node.write(new Write("key", WriteCondition.NONE, Optional.of(Bytes.utf8("value"))), LIMIT);

    assertThat(cluster.run(() -> !node.replication.isEmpty(), LIMIT)).isTrue();
    assertThat(node.groups())
        .as("the write has not been applied yet")
        .allMatch(group -> group.replica.node.storage.count(group.replica.range()) == 0);
  }
}
