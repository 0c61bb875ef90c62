package io.kringle.store.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kringle.DeletedPage;
import io.kringle.KeyPage;
import io.kringle.KeyResult;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.KringleMap;
import io.kringle.KringleStore;
import io.kringle.MapEntry;
import io.kringle.Names;
import io.kringle.NearCacheOptions;
import io.kringle.ScanOptions;
import io.kringle.StoreChange;
import io.kringle.StoreEntry;
import io.kringle.StoreWrite;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Ordered scans, counts and deletes by prefix through the Java API. */
final class PrefixScansTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  /** In UTF-8 order. In UTF-16 order, the last two would swap. */
  private static final List<String> ORDERED =
      List.of("p/", "p/\0", "p/10", "p/9", "p/Z", "p/a", "p/é", "p/\uFB01", "p/😀");

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start();
  private final KringleStore store = ring.node(0).store();

  @AfterEach
  void close() {
    ring.close();
  }

  private void put(List<String> keys) {
    store
        .writeAll(keys.stream().map(key -> StoreWrite.put(key, new byte[] {'1'})).toList())
        .await()
        .forEach(KeyResult::get);
  }

  private static List<String> numbered(int count) {
    return IntStream.range(0, count).mapToObj("n/%04d"::formatted).toList();
  }

  /** Reads all pages, each from another node. */
  private List<String> keys(ScanOptions options) {
    List<String> keys = new ArrayList<>();
    Optional<String> cursor = Optional.empty();
    do {
      KeyPage page = ring.node(keys.size() % 3).store().scanKeys(options.withAfter(cursor)).await();
      keys.addAll(page.keys());
      cursor = page.next();
    } while (cursor.isPresent());
    return keys;
  }

  private static void assertFails(KringleFuture<?> call, Kind kind, String message) {
    assertThatExceptionOfType(KringleException.class)
        .isThrownBy(call::await)
        .withMessageContaining(message)
        .satisfies(failure -> assertThat(failure.kind()).isEqualTo(kind));
  }

  @Test
  void keysAscendByTheirBytesFromAnyStartKey() {
    put(ORDERED);
    put(List.of("p", "p.", "p0", "q"));
    ScanOptions options = ScanOptions.prefix("p/");

    assertThat(store.scan(options).await().entries())
        .extracting(StoreEntry::key)
        .isEqualTo(ORDERED);
    for (int i = 0; i < ORDERED.size(); i++) {
      assertThat(keys(options.withFrom(ORDERED.get(i)).withLimit(1 + i % 2)))
          .isEqualTo(ORDERED.subList(i, ORDERED.size()));
    }
    assertThat(keys(options.withFrom("a"))).isEqualTo(ORDERED);
    assertThat(keys(options.withFrom("p/b"))).isEqualTo(ORDERED.subList(6, 9));
    assertThat(keys(options.withFrom("p0"))).isEmpty();
    assertThat(store.count("p/").await()).isEqualTo(ORDERED.size());
    assertFails(store.scan(options.withFrom("\uD800")), Kind.INVALID, "start key");
  }

  @Test
  void aCursorContinuesAfterAKeyOfTheMaximumLength() {
    List<String> keys = List.of("a".repeat(Names.MAX_BYTES), "b".repeat(Names.MAX_BYTES), "c");
    put(keys);
    assertThat(keys(ScanOptions.prefix("").withLimit(1))).isEqualTo(keys);
  }

  @Test
  void aMapTakesPrefixAndStartKeyRelativeToItself() {
    put(List.of("m/a1", "m/a2", "m/b", "m0", "l/a"));
    KringleMap<Long> map = store.map("m", Long.class);

    assertThat(map.scanKeys(ScanOptions.prefix("").withFrom("a2")).await().keys())
        .containsExactly("a2", "b");
    assertThat(map.scan(ScanOptions.prefix("a")).await().entries())
        .extracting(MapEntry::key)
        .containsExactly("a1", "a2");
    assertThat(map.deleteByPrefix("a").await()).isEqualTo(2);
    assertThat(map.count("").await()).isEqualTo(1);
    assertThat(store.count("").await()).isEqualTo(3);
  }

  @Test
  void internalRecordsAreNotListedCountedOrDeleted() {
    String internal = Names.INTERNAL + "tokens/a";
    put(List.of(".a", internal, ".z"));

    assertThat(keys(ScanOptions.prefix("").withLimit(1))).containsExactly(".a", ".z");
    assertThat(keys(ScanOptions.prefix("").withFrom(internal))).containsExactly(".z");
    assertThat(store.count("").await()).isEqualTo(2);
    assertThat(store.deleteByPrefix(".").await()).isEqualTo(2);
    assertFails(store.deleteByPrefix(Names.INTERNAL), Kind.INVALID, Names.INTERNAL);
    assertFails(store.deleteByPrefix(""), Kind.INVALID, "empty");
    assertFails(store.deletePage(ScanOptions.prefix("")), Kind.INVALID, "empty");
    assertThat(keys(ScanOptions.prefix(Names.INTERNAL))).containsExactly(internal);
  }

  @Test
  void watchesAndNearCachesSeeADeleteByPrefix() {
    put(numbered(5));
    List<StoreChange> changes = new ArrayList<>();
    ring.node(1).store().watchPrefix("n/", changes::add).await();
    ring.await(() -> changes.contains(new StoreChange.Current()), MINUTE);
    KringleStore cached = store.nearCache(NearCacheOptions.DEFAULT);
    ring.run(Duration.ofSeconds(1));
    assertThat(cached.get("n/0004").await().isPresent()).isTrue();
    changes.clear();

    DeletedPage first = cached.deletePage(ScanOptions.prefix("n/").withLimit(2)).await();
    assertThat(first.deleted()).isEqualTo(2);
    assertThat(first.next()).isPresent();
    assertThat(cached.deleteByPrefix("n/").await()).isEqualTo(3);

    assertThat(cached.get("n/0004").await().isPresent()).isFalse();
    ring.await(() -> changes.size() == 5, MINUTE);
    assertThat(changes)
        .allMatch(change -> change instanceof StoreChange.Entry entry && entry.value().isEmpty());
  }

  @Test
  void aNewerFenceEndsAGuardedDeleteAtItsPage() {
    put(numbered(2_010));
    store.raiseFence("n/1500", 9).await();

    assertFails(store.guardedBy(8).deleteByPrefix("n/"), Kind.FENCED, "after deleting 1999 keys");

    assertThat(store.count("n/").await()).isEqualTo(11);
    assertThat(store.deleteByPrefix("n/").await()).isEqualTo(11);
    assertThat(store.get("n/1500").await().fence()).hasValue(9);
  }

  @Test
  void withoutAMajorityNothingIsListedOrCounted() {
    put(numbered(5));
    // Until the new ring has added its replicas, one node may be a majority.
    ring.run(Duration.ofSeconds(10));
    ring.crash(1);
    ring.crash(2);
    ring.run(Duration.ofSeconds(10));

    assertFails(store.scanKeys(ScanOptions.prefix("n/")), Kind.UNAVAILABLE, "");
    assertFails(store.count("n/"), Kind.UNAVAILABLE, "");
    assertFails(store.deleteByPrefix("n/"), Kind.UNAVAILABLE, "");
  }
}
