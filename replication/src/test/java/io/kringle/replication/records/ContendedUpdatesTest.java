package io.kringle.replication.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.Records;
import io.kringle.replication.Transactions;
import io.kringle.replication.UpdateAttempt;
import io.kringle.replication.Versioned;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.protocol.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes whose updates of one key conflict take turns at its leader. */
final class ContendedUpdatesTest {
  private static final String KEY = "k";

  private final Cluster cluster = new Cluster(1);
  private boolean stopped;

  private void grow(int nodes) {
    cluster.grow(nodes);
    assertThat(cluster.settles(Duration.ofMinutes(2))).isTrue();
  }

  private static Write write(long version, String value) {
    return new Write(KEY, WriteCondition.version(version), Optional.of(Bytes.utf8(value)));
  }

  private Result<UpdateAttempt.Outcome> attempt(int node, int number, long version) {
    Cluster.Node at = cluster.node(node);
    return at.call(done ->
        at.replication
            .records()
            .update(
                write(version, "update"), new UpdateAttempt(number, false), Cluster.TIMEOUT, done));
  }

  private static Result<UpdateAttempt.Outcome> conflict(long version, String value) {
    return Result.ok(
        new UpdateAttempt.Outcome(
            new WriteOutcome.Conflict(version, true),
            Optional.of(new Versioned(version, Optional.of(Bytes.utf8(value))))));
  }

  private static Result<UpdateAttempt.Outcome> written(long version) {
    return Result.ok(
        new UpdateAttempt.Outcome(new WriteOutcome.Written(version, false), Optional.empty()));
  }

  @Test
  void conflictReturnsCurrentRecordAndPlainWriteSkipsRetryQueue() {
    grow(3);
    cluster.node(0).put(KEY, "first");
    assertThat(attempt(1, 19, 0)).isEqualTo(conflict(1, "first"));
    Cluster.Answer<WriteOutcome> plain = cluster.node(2).write(write(1, "plain"), Cluster.TIMEOUT);
    cluster.run(Duration.ofMillis(100));
    assertThat(plain.get()).isEqualTo(Result.ok(new WriteOutcome.Written(2, false)));
    assertThat(attempt(1, 20, 1)).isEqualTo(conflict(2, "plain"));
  }

  @Test
  void unusedRetryReservationExpires() {
    grow(3);
    cluster.node(0).put(KEY, "first");
    assertThat(attempt(1, Integer.MAX_VALUE, 0)).isEqualTo(conflict(1, "first"));
    long begun = cluster.simulation.now();
    assertThat(attempt(2, 1, 1)).isEqualTo(written(2));
    assertThat(Duration.ofNanos(cluster.simulation.now() - begun))
        .isBetween(Duration.ofMillis(150), Duration.ofMillis(300));
  }

  @Test
  void anUpdateWaitsForTheTurnOfATransactionAndTheOtherWayRound() {
    grow(3);
    cluster.node(0).put(KEY, "first");
    assertThat(attempt(1, 19, 0)).isEqualTo(conflict(1, "first"));
    Cluster.Node reader = cluster.node(2);
    Transactions.TurnRequest younger = new Transactions.TurnRequest(2, 1_000, 300, false);
    long begun = cluster.simulation.now();

    Result<Transactions.Observation> read =
        reader.call(done ->
            reader
                .replication
                .records()
                .transactions()
                .read(KEY, Optional.of(younger), Cluster.TIMEOUT, done));
    long granted = cluster.simulation.now();
    assertThat(attempt(1, 1, 1)).isEqualTo(written(2));

    assertThat(read.isOk()).isTrue();
    assertThat(Duration.ofNanos(granted - begun)).isGreaterThan(Duration.ofMillis(150));
    assertThat(Duration.ofNanos(cluster.simulation.now() - granted))
        .isGreaterThan(Duration.ofMillis(200));
  }

  @Test
  void theValuesOfConflictsThatWaitForATurnCountAgainstTheLimit() {
    grow(1);
    Cluster.Node node = cluster.node(0);
    node.put(KEY, "first");
    Records records = node.replication.records();
    // Each renewal of the turn lets the writes pass, and keeps their conflicts waiting.
    Optional<Transactions.TurnRequest> turn =
        Optional.of(new Transactions.TurnRequest(2, 1, 1_000, true));
    for (int i = 0; i < 50; i++) {
      node.later(
          Duration.ofMillis(10L * i),
          () -> records.transactions().read(KEY, turn, Cluster.TIMEOUT, read -> {}));
    }
    Write large = write(0, "x".repeat(512 << 10));
    List<Result<UpdateAttempt.Outcome>> answers = new ArrayList<>();
    for (int i = 1; i <= 20; i++) {
      node.later(
          Duration.ofMillis(15L * i),
          () -> records.update(large, new UpdateAttempt(1, false), Cluster.TIMEOUT, answers::add));
    }

    cluster.run(Duration.ofMillis(500));

    assertThat(answers).as("those beyond 8 MiB").hasSize(5).containsOnly(conflict(1, "first"));
  }

  /** With 20 nodes, a record cannot remember the writes of all. */
  @ParameterizedTest
  @CsvSource({"3, true", "3, false", "20, true"})
  void everyNodeGetsItsShareWithFewAttempts(int nodes, boolean moreFollow) {
    grow(nodes);
    List<Writer> writers = cluster.all().stream().map(at -> new Writer(at, moreFollow)).toList();
    writers.forEach(each -> each.at.later(Duration.ZERO, () -> each.attempt(1, 0)));
    cluster.run(Duration.ofSeconds(3));
    stopped = true;
    cluster.run(Duration.ofSeconds(2));

    int total = writers.stream().mapToInt(each -> each.written).sum();
    assertThat(cluster.node(0).get(KEY).map(Versioned::version)).isEqualTo(Result.ok((long) total));
    assertThat(writers)
        .allSatisfy(each -> {
          assertThat(each.failures).isZero();
          assertThat(each.written).isGreaterThan(total / nodes / 3);
          assertThat(each.mostAttempts).isLessThanOrEqualTo(nodes == 3 ? 4 : 10);
        });
  }

  /** Writes without a pause, each time on the latest version that it knows. */
  private final class Writer {
    private final Cluster.Node at;
    private final boolean moreFollow;
    private int written;
    private int failures;
    private int mostAttempts;

    Writer(Cluster.Node at, boolean moreFollow) {
      this.at = at;
      this.moreFollow = moreFollow;
    }

    void attempt(int number, long version) {
      if (stopped) {
        return;
      }
      mostAttempts = Math.max(mostAttempts, number);
      at.replication
          .records()
          .update(
              write(version, "update"),
              new UpdateAttempt(number, moreFollow),
              Cluster.TIMEOUT,
              result -> result.proceed(failed -> failures++, outcome -> next(number, outcome)));
    }

    private void next(int number, UpdateAttempt.Outcome outcome) {
      if (outcome.write() instanceof WriteOutcome.Written done) {
        written++;
        attempt(1, done.version());
      } else {
        // A conflict that still waits when its leader's term ends brings no record.
        long conflicting = ((WriteOutcome.Conflict) outcome.write()).version();
        attempt(number + 1, outcome.current().map(Versioned::version).orElse(conflicting));
      }
    }
  }
}
