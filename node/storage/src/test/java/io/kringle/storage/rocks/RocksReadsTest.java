package io.kringle.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Durability;
import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Reads;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.storage.StorageOptions;
import io.kringle.storage.table.Change;
import io.kringle.storage.table.Keys;
import io.kringle.storage.table.Table;
import io.kringle.testkit.StepQueue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** Reads from table files that are several times as large as the block cache. */
final class RocksReadsTest {
  private static final int RECORDS = 6_000;
  private static final int MAX_ROUNDS = 8;

  private final StepQueue steps = new StepQueue();
  @TempDir Path directory;
  private RocksStorage storage;

  private RocksStorage open() throws IOException {
    RocksMemory small = new RocksMemory(2 << 20, 1 << 20);
    return RocksStorage.open(
        directory, new StorageOptions(Durability.OS, 0, 0, List.of(small), steps));
  }

  private static String key(int number) {
    return "k" + number;
  }

  private static Bytes value(int number) {
    byte[] bytes = new byte[1_000];
    new SplittableRandom(number).nextBytes(bytes);
    return Bytes.of(bytes);
  }

  /** Stores the even numbers. Reopening writes the memtables to files, and empties the caches. */
  @BeforeEach
  void fill() throws IOException {
    storage = open();
    for (int i = 0; i < 2 * RECORDS; i += 2) {
      ArcStorage.Batch batch = storage.batch();
      batch.putRecord(Id.ofKey(key(i)), key(i), value(i));
      batch.putKey(key(i), 0);
      storage.commit(batch, result -> {});
    }
    storage.close();
    steps.run();
    storage = open();
  }

  @AfterEach
  void close() {
    storage.close();
  }

  private void pretendReadsTake(Duration time) {
    for (int i = 0; i < 200; i++) {
      storage.readLatency().add(time.toNanos(), 0);
    }
  }

  private void load(Reads reads) throws InterruptedException {
    pretendReadsTake(Duration.ofSeconds(1));
    for (int round = 0; storage.prefetch(reads, 64, () -> {}); round++) {
      assertThat(round).isLessThan(MAX_ROUNDS);
      steps.runOne();
    }
  }

  private void assertRecord(int number) {
    assertThat(storage.record(Id.ofKey(key(number)), key(number)))
        .isEqualTo(number % 2 == 0 ? Optional.of(value(number)) : Optional.empty());
  }

  @Test
  void prefetchedRecordsAndTheirAbsenceAreReadWithoutBlocking() throws InterruptedException {
    for (int i = 0; i < 500; i++) {
      load(Reads.record(Id.ofKey(key(i)), key(i)));
      assertRecord(i);
    }
    assertThat(storage.cacheMisses()).isGreaterThan(100);
    assertThat(storage.missTime()).isPositive();
    assertThat(storage.blockingReads()).isZero();
  }

  @Test
  void prefetchedRangesAreReadWithoutBlocking() throws InterruptedException {
    Reads chunk = Reads.chunk(Arc.CIRCLE, Optional.empty(), 64 * 1024);
    Reads keys = reader -> reader.keys("k1", "", key -> true);
    for (Reads reads : List.of(chunk, keys)) {
      assertThat(storage.isCached(reads)).isFalse();
      load(reads);
      reads.from(storage);
    }
    assertThat(storage.blockingReads()).isZero();
  }

  /** A miss must never pass for an absent record. */
  @Test
  void recordThatWasNotPrefetchedIsReadByBlocking() {
    for (int i = 0; i < 2 * RECORDS; i++) {
      assertRecord(i);
    }
    assertThat(storage.blockingReads()).isPositive();
  }

  /** A miss must never pass for the end of a range. */
  @Test
  void scanContinuesFromDiskWhereTheCacheEnds() throws InterruptedException {
    load(Reads.chunk(Arc.CIRCLE, Optional.empty(), 64 * 1024));
    List<String> indexed = new ArrayList<>();
    storage.keys("", "", indexed::add);

    List<ArcStorage.StoredRecord> all =
        storage.scan(Arc.CIRCLE, Optional.empty(), Integer.MAX_VALUE);

    assertThat(all.stream().map(ArcStorage.StoredRecord::key).sorted().toList())
        .hasSize(RECORDS)
        .isEqualTo(indexed);
    assertThat(storage.blockingReads()).isPositive();
  }

  @Test
  void writeReplacesAnAbsenceThatWasCached() {
    assertRecord(1);
    ArcStorage.Batch batch = storage.batch();
    batch.putRecord(Id.ofKey(key(1)), key(1), value(1));
    storage.commit(batch, result -> {});

    assertThat(storage.record(Id.ofKey(key(1)), key(1))).contains(value(1));
  }

  @Test
  void loadsDoNotCallBackAfterClose() {
    List<Integer> loaded = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      int number = i;
      pretendReadsTake(Duration.ofSeconds(1));
      storage.prefetch(Reads.record(Id.ofKey(key(i)), key(i)), 1, () -> loaded.add(number));
    }
    storage.close();
    steps.run();

    assertThat(loaded).isEmpty();
  }

  @Test
  void dryRunReadsRecordsFromAFastDiskItself() {
    for (int i = 0; i < 500; i++) {
      pretendReadsTake(Duration.ZERO);
      assertThat(storage.prefetch(Reads.record(Id.ofKey(key(i)), key(i)), 1, () -> {})).isFalse();
      assertRecord(i);
    }
  }

  @Test
  void loadHandsItsRecordToTheCache() throws InterruptedException, RocksDBException {
    Id id = Id.ofKey(key(2));
    assertThat(storage.prefetch(Reads.record(id, key(2)), 1, () -> {})).isTrue();
    steps.runOne();

    storage.tables().write(List.of(new Change.Remove(Table.RECORDS, Keys.record(id, key(2)))));

    assertRecord(2);
  }

  @Test
  void loadGoesPastTheRowsThatDirtyRowsDelete() throws InterruptedException {
    ArcStorage.Batch batch = storage.batch();
    for (int i = 0; i < 2 * RECORDS; i += 2) {
      if (Id.ofKey(key(i)).toBytes()[0] == 0) {
        batch.removeRecord(Id.ofKey(key(i)), key(i));
      }
    }
    storage.commitReplayable(batch, result -> {});
    Reads chunk = Reads.chunk(Arc.CIRCLE, Optional.empty(), 8 * 1024);

    load(chunk);
    chunk.from(storage);

    assertThat(storage.blockingReads()).isZero();
  }
}
