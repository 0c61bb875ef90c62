package io.kringle.storage.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.storage.table.Keys;
import io.kringle.storage.table.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A table with queues of ledger items behaves like a plain tree. */
final class RecordTableTest {
  private static final List<Id> IDS = List.of(Id.ZERO, Id.ofKey("a"), Id.ofKey("b"), Id.MAX);

  private final MemoryTable table = new RecordTable(new TreeTable());

  /** Mostly items, and other keys that resemble them or sort between them. */
  private static Bytes key(SplittableRandom random) {
    Id id = IDS.get(random.nextInt(IDS.size()));
    String item = StorageKeys.ofItem(id, random.nextLong(-1, 30));
    return Keys.record(
        id,
        switch (random.nextInt(16)) {
          case 0 -> StorageKeys.ofLedger(id);
          case 1 -> item + "x";
          case 2 -> item.toUpperCase(Locale.ROOT);
          case 3 -> StorageKeys.ofItem(id.next(), 1);
          case 4 -> StorageKeys.ofCollectionItem(id, "0".repeat(15));
          case 5 -> "";
          default -> item;
        });
  }

  private static List<List<Bytes>> rows(MemoryTable table, Span span, int max) {
    List<List<Bytes>> rows = new ArrayList<>();
    table.visit(span, row -> rows.add(List.of(row.key(), row.value())) && rows.size() < max);
    return rows;
  }

  private static List<Bytes> keys(MemoryTable table) {
    List<Bytes> keys = new ArrayList<>();
    Keys.records(Arc.CIRCLE).forEach(span -> table.visit(span, row -> keys.add(row.key())));
    return keys;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void behavesLikeSortedMapTable(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    MemoryTable tree = new TreeTable();
    for (int step = 0; step < 1_500; step++) {
      MemoryTable copy = table.copy();
      List<Bytes> before = keys(tree);
      Bytes key = key(random);
      Span span = new Span(key, key(random));
      int choice = random.nextInt(40);
      for (MemoryTable each : List.of(table, tree)) {
        if (choice == 0 && !span.isEmpty()) {
          each.remove(span);
        } else if (choice < 12) {
          each.remove(key);
        } else {
          each.put(key, Bytes.utf8("v" + step));
        }
      }
      int max = random.nextInt(1, 60);
      Bytes wanted = key(random);
      assertThat(rows(table, span, max)).isEqualTo(rows(tree, span, max));
      assertThat(table.get(wanted)).isEqualTo(tree.get(wanted));
      assertThat(keys(copy)).isEqualTo(before);
    }
    keys(tree).forEach(table::remove);
    assertThat(table.heapBytes()).isZero();
  }

  @Test
  void ledgerItemsAreStoredWithoutKeyOverhead() {
    Id id = Id.ofKey("a");
    for (int i = 1; i <= 1_000; i++) {
      table.put(Keys.record(id, StorageKeys.ofItem(id, i)), Bytes.of(new byte[100]));
    }
    assertThat(table.heapBytes()).isBetween(120_000L, 150_000L);
  }
}
