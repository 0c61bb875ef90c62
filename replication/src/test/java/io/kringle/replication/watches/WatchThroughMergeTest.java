package io.kringle.replication.watches;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.protocol.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A watch that was cut off hears of deletions also when their tombstones are gone, and the arcs
 * that had them were merged.
 */
class WatchThroughMergeTest {
  private static final int KEYS = 40;
  private static final Duration SETTLING = Duration.ofMinutes(2);
  private static final Duration COLLECTING = Duration.ofSeconds(90);

  private final Cluster cluster =
      new Cluster(
          1,
          ReplicationConfig.DEFAULT
              .withMergeAfter(Duration.ofSeconds(1))
              .withTombstoneAge(Duration.ofSeconds(1)));

  private Set<Long> arcs() {
    Set<Long> arcs = new TreeSet<>();
    cluster.leaders().forEach(leader -> arcs.add(leader.replica.arc));
    return arcs;
  }

  @Test
  @Tag("integration")
  void partitionedWatchReceivesAllDeletionsAfterArcMerge() {
    cluster.grow(8);
    assertThat(cluster.settles(SETTLING)).as(cluster::describe).isTrue();
    for (int i = 0; i < KEYS; i++) {
      cluster.node(1).put("key " + i, "value");
    }
    WatchObserver observer = new WatchObserver(cluster.node(0), WatchTarget.prefix(""));
    cluster.run(() -> observer.last.size() == KEYS && observer.isCurrent, SETTLING);

    cluster.partition(List.of(cluster.node(0)));
    for (int i = 0; i < KEYS; i++) {
      cluster.node(1).delete("key " + i);
    }
    cluster.run(COLLECTING);
    Set<Long> before = arcs();
    cluster.node(5).leave();
    cluster.run(SETTLING);
    assertThat(arcs()).as("arcs that were merged of others").anyMatch(arc -> !before.contains(arc));

    cluster.heal();
    cluster.run(SETTLING);
    for (int i = 0; i < KEYS; i++) {
      assertThat(observer.value("key " + i)).as("key %d", i).isEqualTo("none");
    }
  }
}
