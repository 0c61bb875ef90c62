package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.Versioned;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An arc without a majority costs the others nothing. */
final class StuckArcTest {
  private static final int OPERATIONS = 200_000;
  private static final int CONCURRENCY = 4_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Cluster cluster = new Cluster(29);

  @Test
  @Tag("integration")
  void blockedOperationDoesNotDelayOtherArcs() {
    cluster.grow(7);
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    RaftGroup stuck = cluster.leaders().get(0);
    List<Peer> lost = stuck.replica.configuration().voters().subList(0, 2);
    RaftGroup healthy =
        cluster.leaders().stream()
            .filter(
                group -> group.replica.configuration().voters().stream().noneMatch(lost::contains))
            .findFirst()
            .orElseThrow();
    lost.forEach(peer -> cluster.node(peer).kill());
    Cluster.Node origin = cluster.node(healthy.replica.node.self());
    Cluster.Answer<Versioned> waits = origin.read(keyIn(stuck), TIMEOUT);

    for (int done = 0; done < OPERATIONS; done += CONCURRENCY) {
      String key = keyIn(healthy);
      List<Cluster.Answer<Versioned>> answers = new ArrayList<>();
      IntStream.range(0, CONCURRENCY).forEach(i -> answers.add(origin.read(key, TIMEOUT)));
      cluster.run(() -> answers.stream().allMatch(Cluster.Answer::isReachable), Cluster.TIMEOUT);
      assertThat(answers)
          .as("after %s operations", done)
          .allMatch(answer -> answer.get() instanceof Result.Ok<Versioned>);
      assertThat(waits.isReachable()).as("the one that waits").isFalse();
    }

    cluster.run(waits::isReachable, TIMEOUT);
    assertThat(waits.get())
        .isInstanceOfSatisfying(
            Result.Failed.class,
            failed -> assertThat(failed.failure().kind()).isEqualTo(Failure.Kind.UNAVAILABLE));
  }

  @Test
  void readAcceptsMaximumDurationAsTimeout() {
    cluster.grow(1);
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    Duration ever = Duration.ofSeconds(Long.MAX_VALUE);
    Cluster.Node node = cluster.node(0);

    Result<Versioned> read =
        node.call(answer -> node.replication.records().read("k", ever, answer));
    Result<Versioned> stale =
        node.call(answer -> node.replication.records().readStale("k", ever, answer));

    assertThat(read).isInstanceOf(Result.Ok.class);
    assertThat(stale).isInstanceOf(Result.Ok.class);
  }

  private static String keyIn(RaftGroup group) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> "key " + i)
        .filter(key -> group.replica.range().contains(Id.ofKey(key)))
        .findFirst()
        .orElseThrow();
  }
}
