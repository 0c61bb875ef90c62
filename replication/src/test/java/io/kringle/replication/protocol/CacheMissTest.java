package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.KeyScan;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Versioned;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.watches.WatchObserver;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Data that is not in the cache is loaded while the node goes on with other work. */
final class CacheMissTest {
  private static final Duration LONG = Duration.ofMinutes(2);
  private static final List<String> KEYS = IntStream.range(0, 30).mapToObj(i -> "k" + i).toList();
  private static final LedgerName LEDGER = LedgerName.of("news");

  private final Cluster cluster = new Cluster(1, ReplicationConfig.DEFAULT.withLog(64, 4 << 20));
  private Cluster.Node node;

  @BeforeEach
  void fill() {
    cluster.grow(3);
    settle();
    node = cluster.node(0);
    KEYS.forEach(key -> ok(node.put(key, "old")));
    settle();
  }

  private static <T> T ok(Result<T> result) {
    return Outcomes.valueOf(result);
  }

  private void settle() {
    assertThat(cluster.settles(LONG)).as(cluster::describe).isTrue();
  }

  private void evictAll() {
    cluster.live().forEach(each -> each.disk.evictAll());
  }

  private void caches(Consumer<DiskCache> change) {
    cluster.live().forEach(each -> change.accept(each.disk.cache));
  }

  private int loads() {
    return cluster.all().stream().mapToInt(each -> each.disk.cache.loads).sum();
  }

  private int blockingReads() {
    return cluster.all().stream().mapToInt(each -> each.disk.cache.blockingReads).sum();
  }

  /** Runs an action on empty caches; it must read from disk, but never block. */
  private void cold(Runnable action) {
    int before = loads();
    evictAll();
    action.run();
    settle();
    assertThat(loads()).isGreaterThan(before);
    assertThat(blockingReads()).isZero();
  }

  private static Write write(String key, String value) {
    return new Write(key, WriteCondition.NONE, Optional.of(Bytes.utf8(value)));
  }

  private Cluster.Node leaderOf(String key) {
    return cluster.live().stream()
        .filter(each -> each.replication.ledgers().leads(Id.ofKey(key)))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void readsAndWritesOfRecordsDoNotBlock() {
    cold(() -> assertThat(ok(node.get("k1")).version()).isEqualTo(1));
    cold(() -> assertThat(ok(node.getStale("k1")).version()).isEqualTo(1));
    cold(() -> KEYS.forEach(key -> ok(node.put(key, "new"))));
    cold(() ->
        assertThat(
                ok(
                    node.<List<Result<Versioned>>>call(
                        done -> node.replication.records().readAll(KEYS, LONG, done))))
            .allMatch(each -> ok(each).version() == 2));
    assertThat(cluster.replicasAgree()).isTrue();
  }

  @Test
  void scansWatchesAndBackupsDoNotBlock() {
    KeyScan scan = new KeyScan("k", "", 100, false);
    cold(() ->
        assertThat(
                ok(node.<KeyScan.Page>call(
                        done -> node.replication.records().scan(scan, LONG, done)))
                    .records())
            .hasSameSizeAs(KEYS));
    cold(() -> assertThat(Operator.keys(new Operator(cluster).backup())).containsAll(KEYS));
    cold(() -> {
      WatchObserver watch = new WatchObserver(node, WatchTarget.prefix("k"));
      assertThat(cluster.run(() -> watch.isCurrent, LONG)).isTrue();
      assertThat(watch.last).containsOnlyKeys(KEYS);
    });
  }

  @Test
  void ledgersDoNotBlock() {
    Ledgers ledgers = node.replication.ledgers();
    Runnable append =
        () ->
            ok(
                node.<Ledgers.Appended>call(
                    done -> ledgers.append(LEDGER, Bytes.utf8("x"), LONG, done)));
    IntStream.range(0, 5).forEach(i -> append.run());
    settle();
    cold(append);
    cold(() ->
        assertThat(ok(node.<Ledgers.Page>call(done -> ledgers.read(LEDGER, 0, LONG, done))).items())
            .hasSize(6));
  }

  @Test
  void snapshotsAndSweepsDoNotBlock() {
    IntStream.range(0, 20)
        .forEach(round -> KEYS.forEach(key -> node.write(write(key, "new"), LONG)));
    cluster.run(Duration.ofSeconds(5));
    cold(() -> {
      node.kill();
      node.restartWithEmptyDisk();
      cluster.run(Duration.ofSeconds(30));
    });
    assertThat(cluster.all())
        .anyMatch(each -> each.groups().get(0).replica.node.counters.snapshots > 0);
    assertThat(cluster.replicasAgree()).isTrue();
  }

  @Test
  void replicasAreRemovedWithoutBlocking() {
    cold(() -> {
      cluster.grow(6);
      cluster.run(Duration.ofSeconds(30));
    });
    assertThat(cluster.replicasAgree()).isTrue();
  }

  @Test
  void laggingFollowerIsCaughtUpFromTheLogWithoutBlocking() {
    Cluster.Node leader = leaderOf("k1");
    cluster.partition(
        cluster.live().stream().filter(each -> !each.equals(leader)).limit(1).toList());
    IntStream.range(0, 8).forEach(i -> ok(leader.put("k1", i + "x".repeat(100_000))));
    cluster.run(Duration.ofMillis(100));
    cold(cluster::heal);
    assertThat(cluster.replicasAgree()).isTrue();
  }

  @Test
  void cachedKeyIsServedWhileAnotherIsLoaded() {
    caches(cache -> cache.loadTime = Duration.ofMillis(500));
    caches(cache -> cache.evict("k1"));
    Cluster.Answer<WriteOutcome> slow = node.write(write("k1", "new"), LONG);
    long start = cluster.simulation.now();

    ok(node.put("k2", "new"));
    ok(node.get("k3"));

    assertThat(Duration.ofNanos(cluster.simulation.now() - start))
        .isLessThan(Duration.ofMillis(400));
    assertThat(slow.isReachable()).isFalse();
    assertThat(cluster.run(slow::isReachable, LONG)).isTrue();
  }

  @Test
  void writesOfOneKeyKeepTheirOrderAcrossAMiss() {
    Cluster.Node leader = leaderOf("k1");
    DiskCache cache = leader.disk.cache;
    cache.evict("k1");
    cache.loadTime = Duration.ofMillis(100);
    leader.write(write("k1", "first"), LONG);
    cluster.run(Duration.ofMillis(10));
    cache.loadTime = Duration.ofMillis(1);

    ok(leader.put("k1", "second"));
    settle();

    assertThat(ok(node.get("k1"))).isEqualTo(new Versioned(3, Optional.of(Bytes.utf8("second"))));
  }

  @Test
  void readThatWaitedAtADeposedLeaderDoesNotReturnItsOldValue() {
    Cluster.Node old = leaderOf("k1");
    Cluster.Node other =
        cluster.live().stream().filter(each -> !each.equals(old)).findFirst().orElseThrow();
    ok(old.get("k1"));
    old.disk.cache.evict("k1");
    old.disk.cache.loadTime = Duration.ofSeconds(4);
    Cluster.Answer<Versioned> read = old.read("k1", LONG);
    cluster.run(Duration.ofMillis(1));
    cluster.partition(List.of(old));

    ok(other.put("k1", "new"));
    cluster.run(Duration.ofSeconds(5));
    assertThat(read.isReachable()).isFalse();
    cluster.heal();

    assertThat(cluster.run(read::isReachable, LONG)).isTrue();
  }

  @Test
  void operationsCompleteWhileTheCacheEvictsAllThatIsLoaded() {
    evictAll();
    caches(cache -> cache.isThrashing = true);

    ok(node.put("k1", "new"));
    assertThat(ok(node.get("k2")).version()).isEqualTo(1);
    cluster.grow(5);
    cluster.run(Duration.ofSeconds(30));
    settle();

    assertThat(blockingReads()).isPositive();
    assertThat(cluster.replicasAgree()).isTrue();
  }
}
