package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.Versioned;
import io.kringle.replication.messages.LogMessage;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the errors of reads that a live leader does not answer in time. */
final class ReadOverloadTest {
  /** More than a leader queues. */
  private static final int READS = 17_000;

  /** Less than the time after which a leader without replies steps down. */
  private static final Duration TIMEOUT = Duration.ofMillis(100);

  @Test
  void aReadThatABusyLeaderRejectsFailsAsOverloaded() {
    Cluster cluster = new Cluster(2);
    cluster.grow(3);
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    Cluster.Node leader =
        cluster.leaders().stream()
            .filter(group -> group.replica.range().contains(Id.ofKey("k")))
            .map(group -> cluster.node(group.replica.node.self()))
            .findFirst()
            .orElseThrow();
    cluster.lost = LogMessage.AppendReply.class::isInstance;

    List<Cluster.Answer<Versioned>> reads =
        Stream.generate(() -> leader.read("k", TIMEOUT)).limit(READS).toList();
    cluster.run(TIMEOUT.multipliedBy(2));

    assertThat(failure(reads.get(0)).message()).contains("too slow to answer");
    assertThat(failure(reads.get(READS - 1)).kind()).isEqualTo(Failure.Kind.OVERLOADED);
  }

  private static Failure failure(Cluster.Answer<Versioned> read) {
    return ((Result.Failed<Versioned>) read.get()).failure();
  }
}
