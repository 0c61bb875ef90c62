package io.kringle.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.storage.table.Change;
import io.kringle.storage.table.Span;
import io.kringle.storage.table.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** What the cache has is what the tables have, and it does not have everything. */
final class RecordCacheTest {
  private static final int KEYS = 5_000;

  private static Bytes key(int number) {
    return Bytes.utf8("key " + number);
  }

  @Test
  void neverReturnsStaleValue() {
    RecordCache cache = new RecordCache();
    Map<Bytes, Bytes> tables = new HashMap<>();
    SplittableRandom random = new SplittableRandom(1);
    int found = 0;
    for (int i = 0; i < 50_000; i++) {
      Bytes key = key(random.nextInt(KEYS));
      int dice = random.nextInt(1_000);
      if (dice == 0) {
        tables.clear();
        cache.written(List.of(new Change.RemoveSpan(Table.RECORDS, new Span(key(0), key(9)))));
      } else if (dice < 100) {
        tables.remove(key);
        cache.written(List.of(new Change.Remove(Table.RECORDS, key)));
      } else if (dice < 500) {
        // Some are larger than any that is kept.
        Bytes record = Bytes.of(new byte[random.nextInt(20_000)]);
        tables.put(key, record);
        cache.written(List.of(new Change.Put(Table.RECORDS, key, record)));
      } else if (cache.find(key).isPresent()) {
        found++;
        assertThat(cache.find(key)).containsSame(tables.get(key));
      } else if (tables.containsKey(key)) {
        cache.read(key, tables.get(key));
      }
    }
    assertThat(found).isPositive();
  }

  @Test
  void evictsEntriesThatAreNotRead() {
    RecordCache cache = new RecordCache();
    cache.read(key(0), Bytes.of(new byte[100]));
    cache.read(key(1), Bytes.of(new byte[100]));
    for (int i = 2; i < 3_000; i++) {
      cache.read(key(i), Bytes.of(new byte[10_000]));
      assertThat(cache.find(key(1))).isPresent();
    }
    assertThat(cache.find(key(0))).isEmpty();
  }

  @Test
  void overwritingOneRecordEvictsNoOther() {
    RecordCache cache = new RecordCache();
    Bytes record = Bytes.of(new byte[10_000]);
    cache.read(key(0), record);
    cache.read(key(1), record);
    for (int i = 0; i < 3_000; i++) {
      cache.written(List.of(new Change.Put(Table.RECORDS, key(1), record)));
    }
    assertThat(cache.find(key(0))).isPresent();
  }

  @Test
  void writeAloneDoesNotPopulateCache() {
    RecordCache cache = new RecordCache();
    cache.written(List.of(new Change.Put(Table.RECORDS, key(0), key(1))));
    assertThat(cache.find(key(0))).isEmpty();
  }
}
