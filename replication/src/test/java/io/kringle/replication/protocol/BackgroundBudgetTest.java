package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.context.BackgroundReads.Priority;
import io.kringle.replication.messages.RepairMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The long reads of a node share one budget. */
class BackgroundBudgetTest {
  private Cluster cluster = new Cluster(1);

  private void growWithFrequentAudits(Duration timeOfRead) {
    cluster = new Cluster(1, ReplicationConfig.DEFAULT.withAuditEvery(Duration.ofSeconds(1)));
    grow(timeOfRead);
  }

  private void grow(Duration timeOfRead) {
    cluster.grow(3);
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    cluster.run(Duration.ofSeconds(10));
    cluster.live().forEach(node -> node.disk.cache.backgroundTime = timeOfRead);
  }

  @Test
  void activitiesTakeTurnsInHalfOfTheTime() {
    grow(Duration.ofMillis(10));
    List<String> turns = new ArrayList<>();
    repeat("first", Priority.NORMAL, turns);
    repeat("second", Priority.NORMAL, turns);
    cluster.run(Duration.ofSeconds(1));

    assertThat(turns).hasSize(50).startsWith("first", "second", "first", "second");
  }

  @Test
  void routineActivityYieldsButDoesNotStarve() {
    grow(Duration.ofMillis(10));
    List<String> turns = new ArrayList<>();
    repeat("snapshot", Priority.NORMAL, turns);
    repeat("audit", Priority.ROUTINE, turns);
    cluster.run(Duration.ofSeconds(5));

    assertThat(turns).hasSize(250).filteredOn("audit"::equals).hasSize(4);
  }

  @Test
  void routineActivityAloneGetsTheWholeBudget() {
    grow(Duration.ofMillis(10));
    List<String> turns = new ArrayList<>();
    repeat("audit", Priority.ROUTINE, turns);
    cluster.run(Duration.ofSeconds(1));

    assertThat(turns).hasSize(50);
  }

  private void repeat(String name, Priority priority, List<String> turns) {
    repeat(cluster.node(0), name, priority, turns);
  }

  private void repeat(Cluster.Node node, String name, Priority priority, List<String> turns) {
    node.replication.node.background.submit(
        priority,
        (reader, codec) -> name,
        result -> {
          turns.add(result);
          repeat(node, name, priority, turns);
        });
  }

  /** An empty arc takes one chunk, and a node has three arcs. */
  @Test
  void auditsTakeAboutOnePercentOfTheTime() {
    growWithFrequentAudits(Duration.ofMillis(200));

    assertThat(auditsOfEachArcIn(Duration.ofMinutes(10))).isBetween(10, 15);
  }

  @Test
  void auditThatHasYieldedDoesNotPostponeTheNext() {
    growWithFrequentAudits(Duration.ofMillis(1));
    for (Cluster.Node node : cluster.live()) {
      repeat(node, "snapshot", Priority.NORMAL, new ArrayList<>());
    }

    assertThat(auditsOfEachArcIn(Duration.ofSeconds(30))).isGreaterThan(10);
  }

  @Test
  void pauseOfTheProcessDoesNotPostponeAuditsForHours() {
    growWithFrequentAudits(Duration.ofMinutes(1));
    cluster.run(Duration.ofMinutes(5));
    cluster.live().forEach(node -> node.disk.cache.backgroundTime = Duration.ofMillis(1));

    assertThat(auditsOfEachArcIn(Duration.ofMinutes(8))).isGreaterThan(10);
  }

  private int auditsOfEachArcIn(Duration time) {
    Set<Long> rounds = new HashSet<>();
    cluster.tap =
        message -> {
          if (message instanceof RepairMessage.AuditReport report) {
            rounds.add(report.round());
          }
        };
    cluster.run(time);
    return rounds.size() / cluster.leaders().size();
  }
}
