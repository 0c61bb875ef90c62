package io.kringle.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.storage.table.Change;
import io.kringle.storage.table.Span;
import io.kringle.storage.table.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RowCacheTest {
  private static final Bytes OLD = Bytes.utf8("old");
  private static final Bytes NEW = Bytes.utf8("new");
  private static final Bytes KILOBYTE = Bytes.of(new byte[1_000]);

  private final RowCache cache = new RowCache(100_000);

  private static Bytes key(int number) {
    return Bytes.utf8("k" + number);
  }

  private static Change put(int number, Bytes value) {
    return new Change.Put(Table.RECORDS, key(number), value);
  }

  private void load(int number, Bytes value) {
    cache.loaded(key(number), Optional.of(value), cache.version());
  }

  private void writeBack() {
    cache.beginWriteBack();
    cache.endWriteBack();
  }

  @Test
  void onlyRowsThatWereReadStayAfterTheyAreWritten() {
    load(1, OLD);
    cache.change(List.of(put(1, NEW), put(2, NEW), put(3, NEW)));
    cache.find(key(3));
    writeBack();

    assertThat(cache.find(key(1)).value).isEqualTo(NEW);
    assertThat(cache.find(key(2))).isNull();
    assertThat(cache.find(key(3)).value).isEqualTo(NEW);
    assertThat(cache.dirtyBytes()).isZero();
  }

  @Test
  void rowThatChangesDuringItsWriteBackIsWrittenAgain() {
    cache.change(List.of(put(1, OLD)));
    List<Change> first = cache.beginWriteBack();
    cache.change(List.of(put(1, NEW)));
    cache.endWriteBack();

    assertThat(first).containsExactly(put(1, OLD));
    assertThat(cache.find(key(1)).value).isEqualTo(NEW);
    assertThat(cache.beginWriteBack()).containsExactly(put(1, NEW));
  }

  @Test
  void loadDoesNotUndoAWriteThatOvertookIt() {
    long before = cache.version();
    cache.change(List.of(put(1, NEW), put(2, NEW)));
    cache.loaded(key(1), Optional.of(OLD), before);
    assertThat(cache.find(key(1)).value).isEqualTo(NEW);

    writeBack();
    cache.loaded(key(2), Optional.of(OLD), before);
    assertThat(cache.find(key(2))).isNull();

    before = cache.version();
    cache.committed(List.of(put(3, NEW)));
    cache.loaded(key(3), Optional.empty(), before);
    assertThat(cache.find(key(3))).isNull();
  }

  @Test
  void evictionSparesDirtyRowsAndRowsInUse() {
    load(0, OLD);
    load(1, OLD);
    load(2, OLD);
    cache.change(List.of(put(1, NEW)));
    for (int i = 3; i < 1_000; i++) {
      load(i, KILOBYTE);
      assertThat(cache.find(key(0))).isNotNull();
    }

    assertThat(cache.find(key(1)).value).isEqualTo(NEW);
    assertThat(cache.find(key(2))).isNull();
  }

  @Test
  void cachesAbsenceButNoLargeRecord() {
    cache.loaded(key(1), Optional.empty(), cache.version());
    load(2, Bytes.of(new byte[RowCache.MAX_RECORD_BYTES + 1]));

    assertThat(cache.find(key(1)).value).isNull();
    assertThat(cache.find(key(2))).isNull();
  }

  @Test
  void scanSeesWaitingRowsOverThoseThatAreBeingWritten() {
    cache.change(List.of(put(1, OLD), put(2, OLD), put(4, OLD)));
    cache.beginWriteBack();
    cache.change(List.of(put(3, NEW), put(1, NEW), new Change.Remove(Table.RECORDS, key(2))));

    List<String> seen = new ArrayList<>();
    cache.visit(
        Table.RECORDS,
        new Span(key(0), key(9)),
        stored -> {},
        row -> seen.add(row.key().toUtf8() + row.value().toUtf8()));

    assertThat(seen).containsExactly("k1new", "k3new", "k4old");
  }
}
