package io.kringle.node.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleStore;
import io.kringle.StoreWrite;
import io.kringle.WriteCondition;
import io.kringle.replication.backup.BackupRows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Checks that hostile clients have left nothing behind that stops others. */
final class Oracle {
  /** The time after which turns, intents and the leases of loads have ended. */
  private static final Duration RECOVERY = Duration.ofSeconds(6);

  private static final int CONCURRENCY = 200;
  private static final byte[] VALUE = {1};

  private Oracle() {}

  /** Call it when the hostile clients have fallen silent. */
  static void checkRecovery(FuzzedRing ring) {
    ring.run(RECOVERY);
    assertThat(BackupForgery.of(ring).pages().stream().flatMap(page -> page.rows().stream()))
        .filteredOn(row -> !BackupRows.isValid(row))
        .as("rows that make a backup fail")
        .isEmpty();
    KringleStore store = ring.member().store();
    check(ring, "puts", ring.attackedKeys(), key -> store.put(key, VALUE));
    assertThat(ring.failures(List.of(store.count("")))).as("a count of all keys").isEmpty();
    assertThat(ring.outages()).as("problems").isEmpty();
  }

  /** Writes each key that readers have named, alone and in a transaction. */
  static void checkWritesPassReaders(FuzzedRing ring) {
    KringleStore store = ring.member().store();
    List<String> keys = ring.attackedKeys();
    assertThat(keys).isNotEmpty();
    check(ring, "puts", keys, key -> store.put(key, VALUE));
    check(
        ring,
        "transactions",
        keys,
        key ->
            store.commit(
                Map.of(key, WriteCondition.PRESENT),
                List.of(StoreWrite.put(key, VALUE), StoreWrite.put(key + "/copy", VALUE))));
  }

  private static void check(
      FuzzedRing ring,
      String what,
      Collection<String> keys,
      Function<String, CompletionStage<?>> write) {
    List<CompletionStage<?>> writes = new ArrayList<>();
    for (String key : keys) {
      writes.add(write.apply(key));
      if (writes.size() % CONCURRENCY == 0 || writes.size() == keys.size()) {
        assertThat(ring.failures(writes)).as("failed %s", what).isEmpty();
      }
    }
  }
}
