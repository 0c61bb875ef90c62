package io.kringle.replication.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.RecoveryConsent;
import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Ranges;
import io.kringle.common.Result;
import io.kringle.replication.Edit;
import io.kringle.replication.Edit.Settle.Step;
import io.kringle.replication.KeyScan;
import io.kringle.replication.Records;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.Transactions;
import io.kringle.replication.Transactions.Observation;
import io.kringle.replication.Transactions.TurnRequest;
import io.kringle.replication.Versioned;
import io.kringle.replication.WatchEvent;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.watches.WatchObserver;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Records with intents, whose coordinator the tests play step by step. */
final class IntentsTest {
  private static final long ID = 7;
  private static final Duration MOMENT = Duration.ofMillis(300);
  private static final Duration BOUND = Duration.ofSeconds(5);

  private final Cluster cluster =
      new Cluster(1, ReplicationConfig.DEFAULT.withTombstoneAge(Duration.ofSeconds(1)));

  @BeforeEach
  void grow() {
    cluster.grow(3);
    assertThat(cluster.settles(Duration.ofMinutes(2))).isTrue();
    node().put("a", "old");
    node().put("b", "old");
  }

  private Cluster.Node node() {
    return cluster.live().get(0);
  }

  private static Write put(String key, String value) {
    return new Write(key, WriteCondition.NONE, Optional.of(Bytes.utf8(value)));
  }

  private static <T> T value(Result<T> result) {
    assertThat(result).isInstanceOf(Result.Ok.class);
    return ((Result.Ok<T>) result).value();
  }

  private Result<WriteOutcome> send(Write write) {
    Records records = node().replication.records();
    return node().call(done -> records.write(write, Cluster.TIMEOUT, done));
  }

  private Result<WriteOutcome> prepare(long id, Write write, String primary, String... others) {
    Edit edit = new Edit.Prepare(id, primary, List.of(others), false);
    return send(write.with(write.condition(), Optional.of(edit)));
  }

  private void prepareBoth(String other) {
    assertThat(value(prepare(ID, put("a", "new"), "a", other)))
        .isInstanceOf(WriteOutcome.Written.class);
    assertThat(value(prepare(ID, put(other, "new"), "a"))).isInstanceOf(WriteOutcome.Written.class);
  }

  private boolean settle(String key, Step step) {
    return ((WriteOutcome.Settled) value(send(Write.of(key, new Edit.Settle(ID, step)))))
        .isCommitted();
  }

  private static String text(Result<Versioned> read) {
    return value(read)
        .value()
        .map(bytes -> new String(bytes.array(), StandardCharsets.UTF_8))
        .orElse("none");
  }

  private String stale(String key) {
    return text(node().getStale(key));
  }

  private Transactions transactions() {
    return node().replication.records().transactions();
  }

  private Observation observe(String key, Optional<TurnRequest> turn) {
    return value(
        node().<Observation>call(done -> transactions().read(key, turn, Cluster.TIMEOUT, done)));
  }

  private boolean isValid(Observation... reads) {
    Result<Optional<List<WriteOutcome.Written>>> result =
        node()
            .call(
                done -> transactions().commit(List.of(reads), List.of(), 0, Cluster.TIMEOUT, done));
    return value(result).isPresent();
  }

  private long recovered() {
    return cluster.live().stream()
        .mapToLong(each -> each.replication.records().transactions().recovered())
        .sum();
  }

  @Test
  void readsAndWritesWaitForAnIntent() {
    prepareBoth("b");
    Cluster.Answer<Versioned> read = cluster.node(1).read("a", Cluster.TIMEOUT);
    Cluster.Answer<WriteOutcome> write = cluster.node(2).write(put("b", "later"), Cluster.TIMEOUT);
    cluster.run(Duration.ofSeconds(1));
    assertThat(read.isReachable() || write.isReachable()).isFalse();

    settle("a", Step.COMMIT);
    settle("b", Step.APPLY);
    settle("a", Step.APPLY);
    cluster.run(MOMENT);

    assertThat(text(read.get())).isEqualTo("new");
    assertThat(value(write.get())).isEqualTo(new WriteOutcome.Written(3, false));
  }

  @Test
  void undecidedTransactionIsAbortedWithoutAnyRequest() {
    prepareBoth("b");
    cluster.run(BOUND);

    assertThat(recovered()).isEqualTo(1);
    assertThat(settle("a", Step.COMMIT)).isFalse();
    assertThat(value(node().get("b"))).isEqualTo(new Versioned(1, Optional.of(Bytes.utf8("old"))));
  }

  @Test
  void committedTransactionIsFinishedWhicheverNodeDies() {
    for (int dead = 0; dead < 3; dead++) {
      String other = "other " + dead;
      prepareBoth(other);
      settle("a", Step.COMMIT);
      cluster.node(dead).kill();
      cluster.run(BOUND);

      assertThat(stale(other)).isEqualTo("new");
      cluster.node(dead).restart();
      assertThat(cluster.settles(Duration.ofMinutes(2))).isTrue();
    }
  }

  @Test
  void committedTransactionIsFinishedAfterAllNodesRestart() {
    prepareBoth("b");
    settle("a", Step.COMMIT);
    cluster.all().forEach(Cluster.Node::kill);
    cluster.all().forEach(Cluster.Node::restart);
    cluster.run(BOUND.multipliedBy(3));

    assertThat(List.of(stale("a"), stale("b"))).containsOnly("new");
  }

  @Test
  void intentsSurviveSplits() {
    prepareBoth("b");
    settle("a", Step.COMMIT);
    cluster.add();
    cluster.add();
    assertThat(cluster.settles(Duration.ofMinutes(2))).isTrue();

    assertThat(List.of(text(node().get("a")), text(node().get("b")))).containsOnly("new");
  }

  /** A merged arc continues from the earlier of two clocks. Found by {@code sim transactions}. */
  @Test
  void intentsAreRecoveredAfterAMergeHasSetTheClockBack() {
    cluster.add();
    assertThat(cluster.settles(Duration.ofMinutes(2))).isTrue();
    cluster.run(ReplicationConfig.DEFAULT.mergeAfter().multipliedBy(2));
    long hours = 0;
    for (RaftGroup leader : cluster.leaders()) {
      leader.replica.clock.advanceTo(Duration.ofHours(++hours).toMillis());
    }
    cluster.node(3).leave();
    cluster.run(ReplicationConfig.DEFAULT.mergeAfter().minusSeconds(5));
    int arcs = cluster.leaders().size();
    int keys = 0;
    while (keys < 500 && (cluster.leaders().size() > 3 || !cluster.coversCircleOnce())) {
      String key = "key " + ++keys;
      Edit edit = new Edit.Prepare(keys, key, List.of(), false);
      node().write(put(key, "new").with(WriteCondition.NONE, Optional.of(edit)), Cluster.TIMEOUT);
      cluster.run(Duration.ofMillis(100));
    }
    assertThat(cluster.leaders()).hasSizeLessThan(arcs);

    cluster.run(BOUND);

    for (int i = 1; i <= keys; i++) {
      assertThat(text(node().get("key " + i))).isEqualTo("none");
    }
  }

  @Test
  void forcedRecoveryLeavesNoKeyBlocked() {
    prepareBoth("b");
    cluster.run(MOMENT);
    cluster.node(1).kill();
    cluster.node(2).kill();
    cluster.run(Duration.ofSeconds(30));
    for (RaftGroup group : node().groups()) {
      assertThat(value(node().recover(group.replica.arc, RecoveryConsent.LOSE_WRITES)).recovered())
          .isTrue();
    }
    cluster.run(BOUND);

    assertThat(List.of(text(node().get("a")), text(node().get("b")))).containsOnly("old");
  }

  @Test
  void secondaryFailsAtOnceAtAnotherIntent() {
    prepareBoth("b");

    assertThat(value(prepare(ID + 1, put("b", "other"), "c")))
        .isEqualTo(new WriteOutcome.Contended());
  }

  @Test
  void intentStopsExpiry() {
    send(new Write("b", WriteCondition.NONE, Optional.of(Bytes.utf8("old")), Optional.of(MOMENT)));
    prepareBoth("b");
    cluster.run(MOMENT.multipliedBy(3));
    assertThat(stale("b")).isEqualTo("old");

    settle("b", Step.ABORT);
    cluster.run(MOMENT);

    assertThat(stale("b")).isEqualTo("none");
  }

  @Test
  void intentOfAKeyWithoutValueIsNotCollected() {
    prepareBoth("absent");
    settle("a", Step.COMMIT);
    cluster.run(BOUND);

    assertThat(stale("absent")).isEqualTo("new");
  }

  @Test
  void scansAndBatchesWaitForKeysThatAreAboutToAppear() {
    prepareBoth("aa");
    settle("a", Step.COMMIT);
    Records records = node().replication.records();
    Cluster.Answer<List<Result<Versioned>>> batch = new Cluster.Answer<>();
    node().later(Duration.ZERO, () -> records.readAll(List.of("aa", "b"), Cluster.TIMEOUT, batch));

    KeyScan.Page page =
        value(
            node()
                .<KeyScan.Page>call(done ->
                    records.scan(new KeyScan("", "", 10, false), BOUND.multipliedBy(2), done)));
    cluster.run(MOMENT);

    assertThat(page.records()).extracting(KeyScan.Listed::key).containsExactly("a", "aa", "b");
    assertThat(page.records().get(0).value()).isEqualTo(Bytes.utf8("new"));
    assertThat(value(batch.get())).map(IntentsTest::text).containsExactly("new", "old");
  }

  @Test
  void watchSeesOnlyCommittedValuesButInvalidationComesWithThePrepare() {
    WatchObserver values = new WatchObserver(cluster.node(1), WatchTarget.prefix(""));
    WatchObserver cache =
        new WatchObserver(cluster.node(1), WatchTarget.prefix("").changesOnly().withoutValues());
    cluster.run(BOUND);

    prepareBoth("absent");
    cluster.run(Duration.ofSeconds(1));

    assertThat(values.last).containsOnlyKeys("a", "b");
    assertThat(values.value("a")).isEqualTo("old");
    assertThat(cache.last.get("a")).extracting(WatchEvent.Changed::version).isEqualTo(2L);
    assertThat(cache.last).containsKey("absent");
  }

  @Test
  void fullDisksRefusePreparesButFinishTransactions() {
    prepareBoth("b");
    settle("a", Step.COMMIT);
    cluster.all().forEach(each -> each.disk.level(SpaceLevel.LOW));
    cluster.run(BOUND);

    assertThat(text(node().get("b"))).isEqualTo("new");
    assertThat(prepare(ID + 1, put("c", "new"), "c").fold(Object::toString, Failure::message))
        .contains("store.reserve");
  }

  @Test
  void validationNoticesAValueWhoseTombstoneIsAlreadyCollected() {
    Observation present = observe("a", Optional.empty());
    Observation absent = observe("absent", Optional.empty());
    assertThat(isValid(present, absent)).isTrue();

    node().put("absent", "briefly");
    node().delete("absent");
    cluster.run(BOUND);

    assertThat(value(node().get("absent")).version()).isZero();
    assertThat(isValid(present, absent)).isFalse();
  }

  @Test
  void validationFailsAtAnIntent() {
    Observation[] reads = {observe("a", Optional.empty()), observe("b", Optional.empty())};
    prepareBoth("b");

    assertThat(isValid(reads)).isFalse();
  }

  @Test
  void turnDelaysWritesAndYoungerTransactionsUntilAnOlderOneTakesIt() {
    observe("b", Optional.of(new TurnRequest(1, 50, TurnRequest.MAX_MILLIS, false)));
    Cluster.Answer<WriteOutcome> write = cluster.node(1).write(put("b", "plain"), Cluster.TIMEOUT);
    Cluster.Answer<Observation> younger = new Cluster.Answer<>();
    Optional<TurnRequest> young =
        Optional.of(new TurnRequest(2, 90, TurnRequest.MAX_MILLIS, false));
    node().later(Duration.ZERO, () -> transactions().read("b", young, Cluster.TIMEOUT, younger));
    assertThat(value(prepare(ID, put("b", "new"), "a"))).isEqualTo(new WriteOutcome.Contended());
    cluster.run(Duration.ofMillis(100));
    assertThat(write.isReachable()).isFalse();

    Observation older = observe("b", Optional.of(new TurnRequest(3, 10, 1_000, false)));

    assertThat(older.record().value()).contains(Bytes.utf8("plain"));
    assertThat(younger.isReachable()).isFalse();
    cluster.run(Duration.ofMillis(1_500));
    assertThat(younger.get().isOk()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void writeWaitsForOneTurnHoweverOftenItIsRenewedOrPassedOn(boolean isRenewed) {
    Optional<TurnRequest> first =
        Optional.of(new TurnRequest(100, 0, TurnRequest.MAX_MILLIS, false));
    observe("b", first);
    Cluster.Answer<WriteOutcome> write = cluster.node(1).write(put("b", "plain"), Cluster.TIMEOUT);

    // The leader has returned the write by then, and its sender is about to retry.
    cluster.run(Duration.ofMillis(405));
    observe(
        "b",
        isRenewed ? first : Optional.of(new TurnRequest(99, 0, TurnRequest.MAX_MILLIS, false)));
    cluster.run(MOMENT);

    assertThat(write.isReachable()).isTrue();
    assertThat(stale("b")).isEqualTo("plain");
  }

  @Test
  void overdueTransactionTakesTheTurnFromTheOldest() {
    observe("b", Optional.of(new TurnRequest(1, 0, TurnRequest.MAX_MILLIS, false)));
    Cluster.Answer<Observation> overdue = new Cluster.Answer<>();
    Optional<TurnRequest> turn = Optional.of(new TurnRequest(2, 90, TurnRequest.MAX_MILLIS, true));

    node().later(Duration.ZERO, () -> transactions().read("b", turn, Cluster.TIMEOUT, overdue));
    cluster.run(MOMENT);

    assertThat(overdue.isReachable()).isTrue();
  }

  @Test
  void highestTicketDoesNotUseUpTheTickets() {
    observe("b", Optional.of(new TurnRequest(1, Ranges.MAX_NUMBER, 1, false)));

    assertThat(transactions().nextTicket()).isLessThan(transactions().nextTicket());
  }

  @Test
  void onlyThePrimaryIsCommitted() {
    prepareBoth("b");

    assertThat(settle("b", Step.COMMIT)).isFalse();

    cluster.run(BOUND);
    assertThat(List.of(text(node().get("a")), text(node().get("b")))).containsOnly("old");
  }

  @Test
  void primaryIsAppliedOnlyAfterItsCommit() {
    prepareBoth("b");

    assertThat(settle("a", Step.APPLY)).isFalse();

    cluster.run(BOUND);
    assertThat(List.of(text(node().get("a")), text(node().get("b")))).containsOnly("old");
  }

  /** Each primary costs a request for each key, so few could use up the capacity of a node. */
  @Test
  void largeTransactionsAreRecoveredAFewAtATime() {
    Arc arc = cluster.leaders().get(0).replica.range();
    List<String> others =
        IntStream.range(1, Transactions.MAX_KEYS).mapToObj(String::valueOf).toList();
    IntStream.iterate(0, number -> number + 1)
        .mapToObj(number -> "primary " + number)
        .filter(key -> arc.contains(Id.ofKey(key)))
        .limit(80)
        .forEach(
            key -> node().write(Write.of(key, new Edit.Prepare(ID, key, others, false)), BOUND));

    assertThat(cluster.run(() -> recovered() > 0, BOUND)).isTrue();
    cluster.run(MOMENT);
    assertThat(recovered()).isLessThan(80);
    cluster.run(BOUND);
    assertThat(recovered()).isEqualTo(80);
  }

  /** Two keys, each its own primary or that of the other, get any two steps. */
  @Test
  void noStepsLeaveAKeyLocked() {
    List<String> keys = new ArrayList<>();
    for (int roles = 0; roles < 4; roles++) {
      for (Step first : Step.values()) {
        for (Step second : Step.values()) {
          String x = "x" + keys.size();
          String y = "y" + keys.size();
          prepare(ID, put(x, "new"), roles % 2 == 0 ? x : y, y);
          prepare(ID, put(y, "new"), roles / 2 == 0 ? x : y, x);
          settle(x, first);
          settle(y, second);
          keys.addAll(List.of(x, y));
        }
      }
    }
    cluster.run(BOUND);

    assertThat(keys).allMatch(key -> node().get(key).isOk());
  }
}
