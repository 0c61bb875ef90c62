package io.kringle.replication.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.FakeRouting;
import io.kringle.replication.protocol.Operator;
import io.kringle.replication.protocol.Outcomes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Work on all arcs of a ring that is large enough to be divided into sectors. */
final class SectorsTest {
  private final Operator ring = Operator.ofRing(40);

  @Test
  void aCountStartsInSeveralSectorsAndCountsEachKeyOnce() {
    ring.fill(100);
    Cluster.Node origin = ring.cluster().live().get(1);
    List<Boolean> isRequest = new ArrayList<>();
    ring.cluster().tap =
        message -> {
          if (message instanceof FakeRouting.Request || message instanceof FakeRouting.Reply) {
            isRequest.add(message instanceof FakeRouting.Request);
          }
        };

    long count =
        Outcomes.valueOf(
            origin.<Long>call(
                done -> origin.replication.records().count("", "", Duration.ofSeconds(30), done)));

    assertThat(count).isEqualTo(100);
    assertThat(isRequest).as("requests before the first reply").startsWith(true, true);
  }

  @Test
  void aRestoreClosesAndOpensEveryArc() {
    assertThat(Outcomes.valueOf(ring.begin(Operator.PLAN))).isTrue();
    assertThat(ring.cluster().leaders()).allMatch(arc -> arc.replica.marks().isClosed());

    Outcomes.valueOf(ring.finish(Operator.PLAN));
    assertThat(ring.cluster().leaders()).noneMatch(arc -> arc.replica.marks().isClosed());
  }
}
