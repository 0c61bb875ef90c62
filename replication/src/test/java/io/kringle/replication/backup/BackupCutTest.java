package io.kringle.replication.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.replication.Edit;
import io.kringle.replication.Edit.Settle.Step;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.Operator;
import io.kringle.replication.protocol.Outcomes;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.spi.BackupService.Page;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A backup takes its snapshots as one consistent cut. */
final class BackupCutTest {
  private static final long TRANSACTION = 7;

  private Operator ring;

  /** One key in each arc. The first is the primary. */
  private List<String> keys;

  private void start(Operator started) {
    ring = started;
    keys = ring.cluster().leaders().stream().map(arc -> keyIn(arc.replica.range())).toList();
    keys.forEach(key -> Outcomes.valueOf(ring.node().put(key, "old")));
  }

  private static String keyIn(Arc arc) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> "key " + i)
        .filter(key -> arc.contains(Id.ofKey(key)))
        .findFirst()
        .orElseThrow();
  }

  private RaftGroup leaderOf(String key) {
    return ring.cluster().leaders().stream()
        .filter(arc -> arc.replica.range().contains(Id.ofKey(key)))
        .findFirst()
        .orElseThrow();
  }

  private static Write put(String key, String value) {
    return new Write(key, WriteCondition.NONE, Optional.of(Bytes.utf8(value)));
  }

  private void prepare(Write write) {
    List<String> others =
        write.key().equals(keys.get(0)) ? keys.subList(1, keys.size()) : List.of();
    Edit edit = new Edit.Prepare(TRANSACTION, keys.get(0), others, false);
    assertThat(Outcomes.valueOf(ring.apply(write.with(WriteCondition.NONE, Optional.of(edit)))))
        .isInstanceOf(WriteOutcome.Written.class);
  }

  /** Acts as a coordinator that has staged a new value at every key of a new ring. */
  private void startPrepared() {
    start(Operator.ofRing(3));
    keys.forEach(key -> prepare(put(key, "new")));
  }

  private Cluster.Answer<WriteOutcome> send(int key, Step step) {
    Write write = Write.of(keys.get(key), new Edit.Settle(TRANSACTION, step));
    return ring.node().write(write, Duration.ofSeconds(10));
  }

  private void settle(int key, Step step) {
    assertThat(ring.cluster().run(send(key, step)::isReachable, Duration.ofSeconds(1))).isTrue();
  }

  private static List<String> values(List<Page> pages) {
    return Operator.rows(pages).stream()
        .map(row -> ((StoredState) row.value()).value().orElseThrow().toUtf8())
        .toList();
  }

  /** Reads on from a cursor, and returns the pages that are not void. */
  private List<Page> readFrom(Optional<String> start, Arc... skipped) {
    List<Page> pages = Operator.follow(cursor -> ring.read(cursor.or(() -> start), skipped));
    Optional<String> cut = pages.getLast().cut();
    assertThat(cut).isPresent();
    return pages.stream().filter(page -> page.cut().equals(cut)).toList();
  }

  private List<Page> backup(Arc... skipped) {
    return readFrom(Optional.empty(), skipped);
  }

  private int snapshots() {
    return ring.cluster().live().stream()
        .mapToInt(node -> node.replication.stats().backupSnapshots())
        .sum();
  }

  @Test
  void aTransactionIsWholeFromItsCommitEvenIfItsCoordinatorHasStopped() {
    startPrepared();
    assertThat(values(backup())).hasSameSizeAs(keys).containsOnly("old");

    settle(0, Step.COMMIT);
    assertThat(values(backup())).hasSameSizeAs(keys).containsOnly("new");

    settle(1, Step.APPLY);
    assertThat(values(backup())).hasSameSizeAs(keys).containsOnly("new");
  }

  @Test
  void aCommittedInsertAndDeleteTakeEffectInTheBackup() {
    start(Operator.ofRing(3));
    Outcomes.valueOf(ring.node().delete(keys.get(1)));
    prepare(put(keys.get(0), "new"));
    prepare(put(keys.get(1), "new"));
    prepare(new Write(keys.get(2), WriteCondition.NONE, Optional.empty()));
    assertThat(Operator.keys(backup())).contains(keys.get(2)).doesNotContain(keys.get(1));

    settle(0, Step.COMMIT);

    assertThat(Operator.keys(backup())).contains(keys.get(1)).doesNotContain(keys.get(2));
  }

  @Test
  void theSnapshotOfThePrimaryDecidesAndNotItsLaterState() {
    startPrepared();
    Page first = Outcomes.valueOf(ring.read(Optional.empty()));

    settle(0, Step.COMMIT);

    assertThat(values(List.of(first))).containsExactly("old");
    assertThat(values(readFrom(first.next()))).hasSize(keys.size() - 1).containsOnly("old");
  }

  /** Without the pause, many transactions would commit between the first and the last snapshot. */
  @Test
  @Tag("integration")
  void aSnapshotThatIsTakenLateHasNoLaterTransaction() {
    startWithOneDistantNode();
    Cluster cluster = ring.cluster();
    keepCommitting(cluster.node(1), 0);
    List<String> rounds = new ArrayList<>();

    for (int i = 0; i < 4; i++) {
      cluster.run(Duration.ofMillis(500));
      List<String> values = values(backup());
      assertThat(values).hasSameSizeAs(keys).containsOnly(values.get(0));
      rounds.add(values.get(0));
    }

    assertThat(rounds).doesNotHaveDuplicates();
  }

  private void startWithOneDistantNode() {
    Cluster cluster =
        new Cluster(
            1,
            ReplicationConfig.DEFAULT,
            (from, to) -> Duration.ofMillis(from + to == 2 && from != to ? 100 : 1).toNanos());
    cluster.grow(3);
    new Operator(cluster).settle();
    start(new Operator(cluster));
  }

  @Test
  @Tag("integration")
  void backupHasNoWriteWithoutThoseThatWereAcknowledgedBeforeIt() {
    startWithOneDistantNode();
    keepWriting(ring.cluster().node(1), 1_000);

    for (int i = 0; i < 4; i++) {
      ring.cluster().run(Duration.ofMillis(500));
      List<Integer> latest = values(backup()).stream().map(Integer::valueOf).sorted().toList();

      assertThat(latest.getLast() - latest.getFirst()).isEqualTo(keys.size() - 1);
    }
  }

  /** Writes consecutive numbers to the keys in turn. */
  private void keepWriting(Cluster.Node node, int number) {
    Write write = put(keys.get(number % keys.size()), "" + number);
    node.later(
        Duration.ofMillis(1),
        () ->
            node.replication
                .records()
                .write(write, Cluster.TIMEOUT, _ -> keepWriting(node, number + 1)));
  }

  @Test
  void committedTransactionHasItsReceiptsAlthoughItIsNotApplied() {
    start(Operator.ofRing(3));
    keys.forEach(key ->
        prepare(put(key, "new").once(Optional.of(RequestKey.of("order", key, new byte[0])))));
    settle(0, Step.COMMIT);

    assertThat(Operator.rows(backup()))
        .filteredOn(row -> row.value() instanceof Stored.WriteReceipt)
        .hasSameSizeAs(keys);
  }

  private void keepCommitting(Cluster.Node node, int round) {
    List<Write> writes = keys.stream().map(key -> put(key, "round " + round)).toList();
    node.later(
        Duration.ofMillis(5),
        () ->
            node.replication
                .records()
                .transactions()
                .commit(
                    List.of(), writes, 0, Cluster.TIMEOUT, any -> keepCommitting(node, round + 1)));
  }

  /** Pauses the arc of a key, and returns the request for its snapshot. */
  private CutMessage.TakeSnapshot pause(int key) {
    Arc range = leaderOf(keys.get(key)).replica.range();
    var paused =
        (CutMessage.Paused) ring.node().askLeader(range.from(), new CutMessage.Pause(range, false));
    return new CutMessage.TakeSnapshot(1, range, paused.token(), false);
  }

  @Test
  void aPauseHoldsCommitsAndAppliesUntilTheSnapshot() {
    startPrepared();
    List<Step> steps = List.of(Step.COMMIT, Step.APPLY);
    for (int key = 0; key < steps.size(); key++) {
      CutMessage.TakeSnapshot take = pause(key);
      Cluster.Answer<WriteOutcome> step = send(key, steps.get(key));

      assertThat(ring.cluster().run(step::isReachable, Duration.ofMillis(300))).isFalse();
      assertThat(ring.node().askLeader(take.range().from(), take))
          .isInstanceOf(CutMessage.Held.class);
      assertThat(ring.cluster().run(step::isReachable, Duration.ofSeconds(1))).isTrue();
    }
  }

  @Test
  void anAbandonedPauseEndsAndThenAllowsNoSnapshot() {
    startPrepared();
    settle(0, Step.COMMIT);
    CutMessage.TakeSnapshot take = pause(1);

    assertThat(ring.cluster().run(send(1, Step.APPLY)::isReachable, Duration.ofSeconds(1)))
        .isTrue();
    assertThat(ring.node().askLeader(take.range().from(), take))
        .isEqualTo(new BackupMessage.SnapshotLost());
  }

  @Test
  void aSlowBackupKeepsAllSnapshotsAndReleasesThemAtItsEnd() {
    startPrepared();

    List<Page> pages =
        Operator.follow(cursor -> {
          ring.cluster().run(Duration.ofSeconds(cursor.isPresent() ? 45 : 0));
          return ring.read(cursor);
        });

    assertThat(pages).hasSameSizeAs(keys).map(Page::cut).containsOnly(pages.get(0).cut());
    assertThat(snapshots()).isEqualTo(keys.size());
    ring.cluster().run(Duration.ofSeconds(6));
    assertThat(snapshots()).isZero();
  }

  @Test
  void anAbandonedCutExpiresAndItsCursorStartsANewOne() {
    startPrepared();
    Page first = Outcomes.valueOf(ring.read(Optional.empty()));

    ring.cluster().run(Duration.ofSeconds(61));

    assertThat(snapshots()).isZero();
    List<Page> pages = readFrom(first.next());
    assertThat(pages).map(Page::cut).doesNotContain(first.cut());
    assertThat(pages).as("one section for each arc").hasSameSizeAs(ring.cluster().leaders());
    assertThat(Operator.keys(pages)).containsExactlyInAnyOrderElementsOf(keys);
  }

  @Test
  void aPartialBackupMarksEachSkippedRangeOnceAndDecidesTheRest() {
    startPrepared();
    settle(0, Step.COMMIT);
    for (String key : keys) {
      Arc skipped = leaderOf(key).replica.range();
      String expected = key.equals(keys.get(0)) ? "old" : "new";

      List<Page> pages = backup(skipped);

      assertThat(pages).filteredOn(Page::missing).map(Operator::range).containsExactly(skipped);
      assertThat(values(pages)).hasSize(keys.size() - 1).containsOnly(expected);
    }
  }

  @Test
  void aForgedCursorIsInvalidOrStartsANewCut() {
    startPrepared();
    Page first = Outcomes.valueOf(ring.read(Optional.empty()));
    byte[] genuine = Base64.getUrlDecoder().decode(first.next().orElseThrow());
    var cursor = (CutMessage.Cursor) Cluster.codec().decode(genuine);
    var otherBackup =
        new CutMessage.Cursor(
            cursor.backup() + 1, cursor.sections(), 1, Optional.empty(), 0, false);
    var otherRange =
        new CutMessage.Cursor(
            cursor.backup(), cursor.sections().subList(0, 1), 0, Optional.empty(), 0, false);

    for (CutMessage.Cursor forged : List.of(otherBackup, otherRange)) {
      assertThat(Outcomes.valueOf(read(Cluster.codec().encode(forged))).cut())
          .isPresent()
          .isNotEqualTo(first.cut());
    }
    for (int length = 0; length < genuine.length; length++) {
      assertThat(Outcomes.kindOf(read(Arrays.copyOf(genuine, length))))
          .isEqualTo(Failure.Kind.INVALID);
    }
  }

  private Result<Page> read(byte[] cursor) {
    return ring.read(Optional.of(Base64.getUrlEncoder().encodeToString(cursor)));
  }

  @Test
  void aMergedRecordSupersedesTheIntentOfItsKey() {
    start(Operator.ofRing(3));
    List<Page> pages = ring.backup();
    keys.forEach(key -> prepare(put(key, "new")));

    ring.writeAll(Optional.of(keys.get(0)), pages);
    settle(0, Step.COMMIT);
    ring.cluster().run(Duration.ofSeconds(5));

    assertThat(keys)
        .map(key -> ring.get(key).value().orElseThrow().toUtf8())
        .containsExactly("old", "new", "new", "new");
    assertThat(ring.get(keys.get(0)).version()).isGreaterThan(2);
  }
}
