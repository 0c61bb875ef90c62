package io.kringle.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Durability;
import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.ring.Id;
import io.kringle.storage.StorageOptions;
import io.kringle.storage.table.Change;
import io.kringle.storage.table.Table;
import io.kringle.testkit.Await;
import io.kringle.testkit.StepQueue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDBException;

/** Large rows are written once, and their space returns after a delete. */
@Tag("integration")
final class BlobFilesTest {
  private static final int ROWS = 40_000;
  private static final int ROW_BYTES = 1_000;
  private static final int MEMTABLE_BYTES = 2 << 20;
  private static final long AN_HOUR = Duration.ofHours(1).toNanos();

  @TempDir Path directory;
  private RocksStorage storage;

  private void open() throws IOException {
    RocksMemory small = new RocksMemory(MEMTABLE_BYTES, MEMTABLE_BYTES);
    storage =
        RocksStorage.open(
            directory, new StorageOptions(Durability.OS, 0, 0, List.of(small), new StepQueue()));
  }

  @BeforeEach
  void fill() throws IOException, RocksDBException {
    open();
    write(1, BlobFilesTest::value);
    storage.tables().flush();
  }

  @AfterEach
  void close() {
    storage.close();
  }

  private static Bytes value(int row) {
    byte[] bytes = new byte[ROW_BYTES];
    new SplittableRandom(row).nextBytes(bytes);
    return Bytes.of(bytes);
  }

  private void write(int stride, IntFunction<Bytes> values) {
    for (int from = 0; from < ROWS; from += 1_000) {
      ArcStorage.Batch batch = storage.batch();
      for (int row = from; row < from + 1_000; row += stride) {
        batch.putRecord(Id.ofKey("k" + row), "k" + row, values.apply(row));
      }
      storage.commitReplayable(batch, written -> {});
      storage.commit(storage.batch(), durable -> {});
    }
  }

  private void deleteHalf() {
    write(2, row -> Bytes.utf8("tombstone"));
  }

  private void awaitSpace(RocksReclaimer reclaimer, boolean isLow) {
    Await.await()
        .until(() -> {
          // Real time: only to get past the next inspection.
          reclaimer.check(isLow, System.nanoTime() + AN_HOUR);
          return storage.tables().blobFiles().bytes() < 0.6 * ROWS * ROW_BYTES;
        });
    for (int row = 1; row < ROWS; row += 2) {
      assertThat(storage.record(Id.ofKey("k" + row), "k" + row)).contains(value(row));
    }
  }

  @Test
  void compactionRewritesNoLargeRow() throws RocksDBException {
    String[] before = blobFiles();
    try (CompactRangeOptions all = new CompactRangeOptions()) {
      storage.tables().compact(Table.RECORDS, all);
    }

    assertThat(storage.tables().blobFiles().bytes()).isGreaterThan((long) ROWS * ROW_BYTES);
    assertThat(blobFiles()).containsExactlyInAnyOrder(before);
  }

  private String[] blobFiles() {
    return directory.toFile().list((parent, name) -> name.endsWith(".blob"));
  }

  @Test
  void idleStorageFreesSpaceOfDeletedRows() {
    deleteHalf();
    awaitSpace(storage.reclaimer(), false);
  }

  @Test
  void idleStorageFreesSpaceOfRowsDeletedBeforeARestart() throws IOException {
    deleteHalf();
    storage.close();
    open();
    awaitSpace(storage.reclaimer(), false);
  }

  @Test
  void estimateNoticesDeletesOfAFewVeryLargeRows() throws RocksDBException {
    int rowBytes = 900 << 10;
    List<Bytes> keys = IntStream.range(0, 20).mapToObj(row -> Bytes.utf8("large" + row)).toList();
    Function<Bytes, List<Change>> puts =
        value ->
            keys.stream().<Change>map(key -> new Change.Put(Table.RECORDS, key, value)).toList();
    storage.tables().write(puts.apply(Bytes.of(new byte[rowBytes])));

    assertThat(storage.tables().estimateShrinkage(puts.apply(Bytes.of(new byte[10]))))
        .isEqualTo(keys.size() * (rowBytes - 10L));
  }

  @Test
  void idleStorageFreesSpaceOfALongLog() throws RocksDBException {
    for (int index = 1; index <= ROWS; index++) {
      ArcStorage.Batch batch = storage.batch();
      batch.putLog(1, index, value(index));
      storage.commitAhead(batch, durable -> {});
    }
    storage.tables().flush();
    ArcStorage.Batch batch = storage.batch();
    batch.removeLog(1, 1, ROWS);
    storage.commitAhead(batch, durable -> {});

    Await.await()
        .until(() -> {
          // Real time: only to get past the next inspection.
          storage.reclaimer().check(false, System.nanoTime() + AN_HOUR);
          return storage.tables().fileBytes(Table.LOG) < MEMTABLE_BYTES;
        });
  }

  @Test
  void closeCancelsARunningCompaction() throws IOException, RocksDBException {
    for (int round = 0; round < 6; round++) {
      String prefix = "round " + round + "/";
      for (int from = 0; from < ROWS; from += 1_000) {
        ArcStorage.Batch batch = storage.batch();
        for (int row = from; row < from + 1_000; row++) {
          batch.putRecord(Id.ofKey(prefix + row), prefix + row, value(row));
        }
        storage.commit(batch, durable -> {});
      }
    }
    deleteHalf();
    storage.tables().flush();
    // Moves the keys to the last level, so that the only long compaction is that of the blobs.
    try (CompactRangeOptions all = new CompactRangeOptions()) {
      storage.tables().compact(Table.RECORDS, all);
    }
    Set<String> before = Set.of(blobFiles());

    try (RocksReclaimer reclaimer =
        new RocksReclaimer(
            storage.tables(), DeletedBytes.read(directory), () -> 1L << 40, 0, MEMTABLE_BYTES)) {
      reclaimer.startIfDue();
      Await.await().until(() -> !before.containsAll(List.of(blobFiles())));
    }

    assertThat(storage.tables().blobFiles().garbageBytes()).isGreaterThan(ROWS * ROW_BYTES / 4);
  }

  @Test
  void manifestIsRewrittenLongBeforeItFillsTheReserve() throws IOException {
    String[] options = directory.toFile().list((parent, name) -> name.startsWith("OPTIONS-"));

    assertThat(directory.resolve(options[0]))
        .content()
        .contains("max_manifest_file_size=8388608\n");
  }

  @Test
  void fullDiskFreesSpaceInSeveralPasses() throws IOException {
    deleteHalf();
    try (RocksReclaimer cramped =
        new RocksReclaimer(
            storage.tables(), DeletedBytes.read(directory), () -> 30 << 20, 0, MEMTABLE_BYTES)) {
      awaitSpace(cramped, true);
    }
  }
}
