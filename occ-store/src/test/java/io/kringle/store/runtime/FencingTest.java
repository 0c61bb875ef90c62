package io.kringle.store.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.kringle.KeyResult;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleMap;
import io.kringle.KringleStore;
import io.kringle.NearCacheOptions;
import io.kringle.StoreEntry;
import io.kringle.Update;
import io.kringle.WriteResult;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Guarded writes through the Java API. */
final class FencingTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final SimulatedRing<Kringle> ring =
      SimulatedRing.builder().nodes(3).set("replication.tombstone-age", "1s").start();
  private final KringleStore store = ring.node(0).store();
  private final KringleStore older = ring.node(1).store().guardedBy(4);
  private final KringleStore newer = ring.node(2).store().guardedBy(5);

  @AfterEach
  void checkInvariants() {
    ring.close();
  }

  private static void assertFails(KringleException.Kind kind, KringleFuture<?> write) {
    assertThatExceptionOfType(KringleException.class)
        .isThrownBy(write::await)
        .matches(failure -> failure.kind() == kind, "of kind " + kind);
  }

  private static void assertFenced(KringleFuture<?> write) {
    assertFails(KringleException.Kind.FENCED, write);
  }

  @Test
  void everyKindOfWriteWithOlderTokenIsRejected() {
    long version = newer.put("m/k", "1").await().version();
    KringleMap<Integer> map = ring.node(1).store().map("m", Integer.class).guardedBy(4);

    List.of(
            older.put("m/k", "2"),
            older.putIfVersion("m/k", "2", version),
            older.putIfAbsent("m/k", "2"),
            older.delete("m/k"),
            older.deleteIfVersion("m/k", version),
            older.increment("m/k", 1),
            older.expire("m/k", SECOND),
            older.persist("m/k"),
            older.updateText("m/k", old -> Update.set("2")),
            older.updateText("m/k", old -> Update.delete()),
            older.updateText("m/k", old -> Update.none()),
            older.removeFence("m/k"),
            older.onLoop().put("m/k", "2"),
            older.nearCache(NearCacheOptions.DEFAULT).put("m/k", "2"),
            older.map("m", Integer.class).put("k", 2),
            map.update("k", old -> Update.set(2)),
            map.raiseFence("k", 3),
            map.putAll(Map.of("k", 2, "m", 2)),
            map.clear())
        .forEach(FencingTest::assertFenced);
    List<KeyResult<WriteResult>> batch = map.putEach(new TreeMap<>(Map.of("k", 2, "l", 2))).await();

    assertThat(batch.get(0).failure().map(KringleException::kind))
        .contains(KringleException.Kind.FENCED);
    assertThat(map.getEntry("l").await().fence()).hasValue(4);
    assertThat(store.get("m/k").await().version()).isEqualTo(version);
    assertThat(newer.increment("m/k", 1).await()).isEqualTo(2);
  }

  @Test
  void aWriteThatChangesNothingRaisesTheFenceAndCreatesNoVersion() {
    newer.delete("deleted").await();
    newer.putIfVersion("conflict", "v", 9).await();
    newer.persist("expiry").await();
    assertThat(newer.updateText("kept", old -> Update.none()).await().entry().fence()).hasValue(5);
    store.raiseFence("raised", 5).await();
    ring.run(MINUTE);

    for (String key : List.of("deleted", "conflict", "expiry", "kept", "raised")) {
      assertFenced(older.put(key, "late"));
      assertThat(store.get(key).await().version()).as(key).isZero();
    }
  }

  @Test
  void anUpdateThatKeepsTheValueSeesTheLastWriteOfTheEarlierHolder() {
    older.put("k", "first").await();

    StoreEntry kept =
        newer
            .updateText(
                "k",
                old -> {
                  if (old.equals(Optional.of("first"))) {
                    older.put("k", "last").await();
                  }
                  return Update.none();
                })
            .await()
            .entry();

    assertThat(kept.text()).contains("last");
    assertFenced(older.put("k", "late"));
  }

  @Test
  void aFenceSurvivesUnguardedWritesDeletionExpiryAndRestarts() {
    List<String> keys = List.of("overwritten", "incremented", "deleted", "expired");
    keys.forEach(key -> newer.put(key, "1").await());
    store.put("overwritten", "2").await();
    store.increment("incremented", 1).await();
    store.delete("deleted").await();
    store.expire("expired", SECOND).await();
    ring.run(MINUTE);
    for (int node = 0; node < 3; node++) {
      ring.crash(node);
      ring.restart(node);
      ring.run(MINUTE);
    }

    KringleStore restarted = ring.node(0).store();
    keys.forEach(key -> assertFenced(restarted.guardedBy(4).put(key, "late")));
    assertThat(restarted.scan(Optional.empty(), "", 10).await().entries())
        .extracting(entry -> entry.fence().orElseThrow())
        .containsExactly(5L, 5L);
  }

  @Test
  void removingAFenceAdmitsOlderTokensAndFreesTheTombstone() {
    newer.put("k", "v").await();
    newer.delete("k").await();
    ring.run(MINUTE);
    assertThat(store.get("k").await().version()).isEqualTo(2);

    store.removeFence("k").await();
    ring.run(MINUTE);

    assertThat(store.get("k").await()).isEqualTo(new StoreEntry("k", 0, Optional.empty()));
    assertThat(older.put("k", "v").await().written()).isTrue();
  }

  @Test
  void aTokenMustBePositive() {
    assertThatIllegalArgumentException().isThrownBy(() -> store.guardedBy(0));
    assertFails(KringleException.Kind.INVALID, store.raiseFence("k", -1));
  }
}
