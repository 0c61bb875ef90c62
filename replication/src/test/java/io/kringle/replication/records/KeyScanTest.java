package io.kringle.replication.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.KeyScan;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.watches.WatchObserver;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scans in key order, and the key index behind them. */
class KeyScanTest {
  private static final Duration A_WHILE = Duration.ofSeconds(3);

  private final Cluster cluster = new Cluster(1);

  private void grow(int nodes) {
    cluster.grow(nodes);
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    cluster.run(A_WHILE.multipliedBy(2));
  }

  private static <T> T ok(Result<T> result) {
    return result.fold(
        value -> value,
        failure -> {
          throw new AssertionError(failure.toString());
        });
  }

  private static List<String> keys(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + (10_000 + i)).toList();
  }

  private List<String> write(List<String> keys, Function<String, Optional<Bytes>> value) {
    List<Write> writes =
        keys.stream().map(key -> new Write(key, WriteCondition.NONE, value.apply(key))).toList();
    Cluster.Node at = cluster.live().get(0);
    assertThat(
            ok(
                at.<List<Result<WriteOutcome>>>call(
                    done -> at.replication.records().writeAll(writes, Cluster.TIMEOUT, done))))
        .allMatch(Result::isOk);
    return keys;
  }

  private List<String> put(List<String> keys) {
    return write(keys, key -> Optional.of(Bytes.utf8("of " + key)));
  }

  private Result<KeyScan.Page> page(KeyScan scan) {
    Cluster.Node at = cluster.live().get(0);
    return at.call(done -> at.replication.records().scan(scan, Cluster.TIMEOUT, done));
  }

  private long count(String prefix, String from) {
    Cluster.Node at = cluster.live().get(0);
    return ok(
        at.<Long>call(done -> at.replication.records().count(prefix, from, Cluster.TIMEOUT, done)));
  }

  private List<String> list(String prefix, int limit, IntConsumer afterPage) {
    List<String> listed = new ArrayList<>();
    Optional<String> from = Optional.of("");
    for (int pages = 1; from.isPresent(); pages++) {
      KeyScan.Page page = ok(page(new KeyScan(prefix, from.get(), limit, false)));
      for (KeyScan.Listed each : page.records()) {
        listed.add(each.key());
        assertThat(each.value()).isEqualTo(Bytes.utf8("of " + each.key()));
      }
      from = page.next();
      if (from.isPresent()) {
        assertThat(page.records()).hasSize(limit);
        assertThat(KeyScan.matches(prefix, from.get())).isTrue();
      }
      afterPage.accept(pages);
    }
    return listed;
  }

  private List<String> list(String prefix, int limit) {
    return list(prefix, limit, pages -> {});
  }

  private long rowsReadBy(Runnable action) {
    long before = cluster.live().stream().mapToLong(node -> node.disk.rowsRead()).sum();
    action.run();
    return cluster.live().stream().mapToLong(node -> node.disk.rowsRead()).sum() - before;
  }

  private WatchObserver watch(String prefix) {
    List<WatchObserver> opened = new ArrayList<>();
    Cluster.Node at = cluster.live().get(0);
    at.later(Duration.ZERO, () -> opened.add(new WatchObserver(at, WatchTarget.prefix(prefix))));
    assertThat(cluster.run(() -> !opened.isEmpty(), A_WHILE)).isTrue();
    return opened.get(0);
  }

  private WatchObserver current(WatchObserver watch) {
    assertThat(cluster.run(() -> watch.isCurrent, Duration.ofSeconds(30))).isTrue();
    return watch;
  }

  private void assertIndexesHaveExactly(List<String> keys) {
    for (Cluster.Node node : cluster.live()) {
      assertThat(node.disk.keys())
          .isEqualTo(
              keys.stream()
                  .filter(key ->
                      node.groups().stream()
                          .anyMatch(group -> group.replica.range().contains(Id.ofKey(key))))
                  .toList());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void keysAreListedInTheOrderOfTheirBytesOnFullPages(int nodes) {
    grow(nodes);
    List<String> keys = new ArrayList<>(List.of(".a", ".kringle", ".kringle0"));
    keys.addAll(keys("k/", 60));
    keys.addAll(List.of("z", "z\uFFFD", "z\uD83D\uDE00"));
    put(keys);
    List<String> internal = put(keys(".kringle/", 5));
    for (int limit : List.of(1, 7, 1_000)) {
      assertThat(list("", limit)).isEqualTo(keys);
    }
    assertThat(list("k/", 7)).isEqualTo(keys("k/", 60));
    assertThat(list(".kringle/", 2)).isEqualTo(internal);
    assertThat(list("none", 2)).isEmpty();
    assertThat(list("\uDBFF\uDFFF", 2)).isEmpty();
    assertThat(count("", "")).isEqualTo(keys.size());
    assertThat(count("k/", "k/10050")).isEqualTo(10);
    assertThat(ok(page(new KeyScan("k/", "k/10058", 5, true))).records())
        .extracting(each -> each.key() + each.value().toUtf8())
        .containsExactly("k/10058", "k/10059");
  }

  @Test
  void theLeaderOfANarrowRangePassesLittleMoreThanAPageOfKeys() {
    grow(1);
    put(keys("k/", 3_000));
    Cluster.Node at = cluster.live().get(0);
    RecordMessage.ScanRequest request =
        new RecordMessage.ScanRequest(Id.ZERO, Id.ZERO.next(), "k/", "", 10, false, false, false);

    assertThat(rowsReadBy(() -> at.askLeader(Id.ZERO, request))).isBetween(10L, 50L);
  }

  @Test
  void aPageHasAtMostFourMebibytes() {
    grow(2);
    List<String> keys = write(keys("k", 7), key -> Optional.of(Bytes.of(new byte[800_000])));
    KeyScan.Page page = ok(page(new KeyScan("", "", 100, false)));
    assertThat(page.records()).extracting(KeyScan.Listed::key).isEqualTo(keys.subList(0, 5));
    assertThat(page.next()).contains(keys.get(5));
    assertThat(ok(page(new KeyScan("", "", 100, true))).records()).hasSize(7);
  }

  @Test
  void aScanSurvivesSplitsMergesAndDeadLeadersAndTheIndexFollows() {
    grow(3);
    List<String> keys = put(keys("k", 700));
    IntConsumer churn =
        pages -> {
          switch (pages) {
            case 2, 4, 6 -> cluster.add();
            case 5, 9 -> cluster.run(A_WHILE);
            case 7 -> cluster.node(1).leave();
            case 11 -> cluster.node(2).kill();
            default -> cluster.run(Duration.ofMillis(100));
          }
        };
    assertThat(list("", 50, churn)).isEqualTo(keys);
    cluster.node(2).restart();
    assertThat(cluster.settles(Duration.ofMinutes(2))).isTrue();
    cluster.run(A_WHILE);
    assertThat(count("", "")).isEqualTo(keys.size());
    assertIndexesHaveExactly(keys);
  }

  @Test
  void aPageFailsIfAnArcIsUnavailableOrTheStartIsTooLong() {
    grow(3);
    assertThat(
            page(new KeyScan("", "k".repeat(1_025), 1, false))
                .<Object>fold(page -> page, Failure::kind))
        .isEqualTo(Failure.Kind.INVALID);
    cluster.node(1).kill();
    cluster.node(2).kill();
    cluster.run(A_WHILE);
    assertThat(page(new KeyScan("", "", 1, false)).<Object>fold(page -> page, Failure::kind))
        .isEqualTo(Failure.Kind.UNAVAILABLE);
  }

  @Test
  void onlyAKeyThatAppearsOrDisappearsChangesTheIndex() {
    grow(1);
    cluster.run(A_WHILE);
    Cluster.Node node = cluster.node(0);
    long before = node.disk.keyWrites();
    put(List.of("a", "b"));
    put(List.of("a", "b"));
    node.delete("a");
    node.delete("never written");
    ok(
        node.<Ledgers.Appended>call(done ->
            node.replication
                .ledgers()
                .append(LedgerName.of("l"), Bytes.EMPTY, Cluster.TIMEOUT, done)));
    assertThat(node.disk.keyWrites() - before).isEqualTo(3);
    node.write(
        new Write(
            "c",
            WriteCondition.NONE,
            Optional.of(Bytes.EMPTY),
            Optional.of(Duration.ofMillis(100))),
        Cluster.TIMEOUT);
    cluster.run(A_WHILE);
    assertThat(node.disk.keyWrites() - before).isEqualTo(5);
    assertIndexesHaveExactly(List.of("b"));
  }

  @Test
  void theRowsReadDependOnTheResultAndNotOnOtherOrDeletedKeys() {
    grow(3);
    List<String> wanted = put(keys("m/", 10));
    Runnable listing = () -> assertThat(list("m/", 100)).isEqualTo(wanted);
    put(keys("z/", 1));
    cluster.run(A_WHILE);
    long alone = rowsReadBy(listing);
    List<String> others = put(keys("a/", 2_400));
    write(put(keys("m/deleted", 300)), key -> Optional.empty());
    cluster.run(Duration.ofMillis(100));

    assertThat(rowsReadBy(listing)).isEqualTo(alone);
    // The first watch of a term makes each leader read the keys at the end of its log.
    current(watch("z/"));
    assertThat(rowsReadBy(() -> assertThat(current(watch("m/")).last).containsOnlyKeys(wanted)))
        .isLessThan(2 * alone);
    assertThat(rowsReadBy(() -> assertThat(list("a/", 400)).isEqualTo(others)))
        .isLessThan(8L * others.size());
  }

  @Test
  void aWatchOfAQuietPrefixReadsNothingWhileOtherKeysChange() {
    grow(1);
    put(keys("m/", 1));
    cluster.run(A_WHILE);
    WatchObserver watch = current(watch("m/"));
    cluster.run(Duration.ofMillis(100));
    put(keys("a/", 600));
    put(keys("b/", 600));
    assertThat(rowsReadBy(() -> cluster.run(A_WHILE))).isZero();
    put(List.of("m/new"));
    assertThat(cluster.run(() -> watch.last.containsKey("m/new"), A_WHILE)).isTrue();
  }

  @Test
  void aScanThatMeetsACorruptRecordGetsItFromAnotherReplica() {
    grow(3);
    List<String> keys = put(keys("k", 20));
    cluster.run(A_WHILE);
    keys.forEach(cluster.node(1).disk::rot);
    assertThat(list("", 100)).isEqualTo(keys);
    cluster.run(A_WHILE);
    assertIndexesHaveExactly(keys);
  }

  @Test
  void listingAndCountingKeysReadNoRecords() {
    grow(3);
    List<String> keys = keys("k", 2_500);
    for (int from = 0; from < keys.size(); from += 500) {
      put(keys.subList(from, from + 500));
    }
    long before = cluster.live().stream().mapToLong(node -> node.disk.reads()).sum();

    assertThat(count("k", "")).isEqualTo(keys.size());
    assertThat(ok(page(new KeyScan("k", "", 100, true))).records())
        .map(KeyScan.Listed::key)
        .isEqualTo(keys.subList(0, 100));
    assertThat(cluster.live().stream().mapToLong(node -> node.disk.reads()).sum())
        .isEqualTo(before);
  }

  @Test
  void countSkipsKeysOfDroppedReplicasThatAreStillIndexed() {
    grow(1);
    put(keys("k", 10));
    Cluster.Node only = cluster.node(0);
    only.disk.cache.backgroundTime = Duration.ofMinutes(1);
    ReplicationContext context = only.groups().get(0).replica.node;
    ArcStorage.Batch batch = context.storage.batch();
    context.keyIndex.removeRecords(batch, Arc.CIRCLE);
    context.storage.commit(batch, result -> {});

    assertThat(count("k", "")).isZero();
    assertThat(only.disk.keys()).hasSize(10);
  }

  @Test
  void keyOfDroppedReplicaIsRemovedAlthoughItHasARecordWithoutValue() {
    grow(1);
    put(List.of("k"));
    Cluster.Node only = cluster.node(0);
    ReplicationContext context = only.groups().get(0).replica.node;
    ArcStorage.Batch batch = context.storage.batch();
    context.keyIndex.removeRecords(batch, Arc.CIRCLE);
    StoredState noValue = StoredState.absent(only.groups().get(0).replica.marks());
    batch.putRecord(Id.ofKey("k"), "k", RecordChecksum.close(context.codec, noValue));
    context.storage.commit(batch, result -> {});

    cluster.run(A_WHILE);

    assertThat(count("k", "")).isZero();
    assertThat(only.disk.keys()).isEmpty();
  }
}
