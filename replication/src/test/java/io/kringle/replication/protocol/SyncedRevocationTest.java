package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Names;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The revocation of an access token reaches the disks at every level of durability. */
final class SyncedRevocationTest {
  private static final String TOKEN = Names.TOKENS + "id";

  private final Operator ring = Operator.ofRing(3);

  private List<Long> requiredSyncs() {
    ring.cluster().run(Duration.ofSeconds(1));
    return ring.cluster().live().stream().map(node -> node.disk.takeRequiredSyncs()).toList();
  }

  @Test
  void everyMemberSyncsARevocationButNoOtherDeletion() {
    List.of(TOKEN, "key").forEach(key -> Outcomes.valueOf(ring.node().put(key, "value")));
    // Changes of the group are synced too.
    ring.cluster().run(Duration.ofMinutes(1));
    requiredSyncs();

    Outcomes.valueOf(ring.node().delete("key"));
    assertThat(requiredSyncs()).containsExactly(0L, 0L, 0L);

    Outcomes.valueOf(ring.node().delete(TOKEN));
    assertThat(requiredSyncs()).containsExactly(1L, 1L, 1L);
  }
}
