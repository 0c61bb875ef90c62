package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A small request or a timer can affect many large records. One step reads only a few of them. */
final class LargeValuesTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final List<String> KEYS = IntStream.range(0, 60).mapToObj(i -> "k" + i).toList();
  private static final Optional<Bytes> VALUE = Optional.of(Bytes.utf8("v".repeat(200_000)));

  /** 21 values fill a step, and the leader reads a record several times. */
  private static final long MAX_READS = 50;

  private final Cluster cluster = new Cluster(1);
  private Cluster.Node node;

  @BeforeEach
  void start() {
    cluster.grow(1);
    assertThat(cluster.settles(LIMIT)).isTrue();
    node = cluster.node(0);
  }

  @Test
  void batchOfDeletesIsSpreadOverSteps() {
    putAll(Optional.empty());
    List<Write> deletes =
        KEYS.stream().map(key -> new Write(key, WriteCondition.NONE, Optional.empty())).toList();
    Cluster.Answer<List<Result<WriteOutcome>>> answer = new Cluster.Answer<>();

    node.later(Duration.ZERO, () -> node.replication.records().writeAll(deletes, LIMIT, answer));

    assertThat(maxReadsPerStep(answer::isReachable)).isBetween(1L, MAX_READS);
    assertThat(Outcomes.valueOf(answer.get())).hasSameSizeAs(KEYS).allMatch(Result::isOk);
    assertThat(KEYS).allMatch(key -> Outcomes.valueOf(node.get(key)).value().isEmpty());
  }

  @Test
  void expiryOfManyRecordsIsSpreadOverSteps() {
    putAll(Optional.of(Duration.ofSeconds(5)));
    cluster.simulation.pause(node.peer.id(), Duration.ofSeconds(6));
    long end = cluster.simulation.now() + Duration.ofSeconds(20).toNanos();

    assertThat(maxReadsPerStep(() -> cluster.simulation.now() > end)).isBetween(1L, MAX_READS);
    assertThat(KEYS).allMatch(key -> Outcomes.valueOf(node.get(key)).version() == 2);
  }

  private void putAll(Optional<Duration> timeToLive) {
    for (String key : KEYS) {
      Write write =
          new Write(
              key, WriteCondition.NONE, VALUE, timeToLive, Optional.empty(), Optional.empty(), 0);
      Outcomes.valueOf(
          node.<WriteOutcome>call(done -> node.replication.records().write(write, LIMIT, done)));
    }
  }

  private long maxReadsPerStep(BooleanSupplier until) {
    long max = 0;
    while (!until.getAsBoolean()) {
      long before = node.disk.reads();
      assertThat(cluster.run(() -> node.disk.reads() > before || until.getAsBoolean(), LIMIT))
          .isTrue();
      max = Math.max(max, node.disk.reads() - before);
    }
    return max;
  }
}
