package io.kringle.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Durability;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.ArcStorage.Batch;
import io.kringle.replication.ArcStorage.LogEntry;
import io.kringle.replication.SpaceLevel;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.storage.DamagedStorageException;
import io.kringle.storage.StorageOptions;
import io.kringle.storage.contract.StorageContract;
import io.kringle.storage.table.Table;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.TableProperties;

/** The contract, kept in RocksDB, and what a directory adds to it. */
final class RocksStorageTest extends StorageContract {
  @TempDir Path temporary;

  @Override
  protected ArcStorage create() throws IOException {
    return open(temporary.resolve("contract"), Durability.OS);
  }

  @Override
  protected Optional<ArcStorage> reopen() throws IOException {
    return Optional.of(create());
  }

  private SpaceLevel roomWith(Path directory, long reserve) throws IOException {
    RocksStorage storage =
        RocksStorage.open(
            directory,
            new StorageOptions(Durability.OS, reserve, 0, List.of(RocksMemory.DEFAULT), steps));
    SpaceLevel room = storage.space().level();
    storage.close();
    return room;
  }

  @Test
  void spaceLevelFollowsFreeSpaceRelativeToReserve(@TempDir Path directory) throws IOException {
    long free = directory.toFile().getUsableSpace();
    assertThat(roomWith(directory, 0)).isEqualTo(SpaceLevel.OK);
    assertThat(roomWith(directory, 3 * free / 2)).isEqualTo(SpaceLevel.LOW);
    assertThat(roomWith(directory, 8 * free)).isEqualTo(SpaceLevel.FULL);
  }

  private RocksStorage open(Path directory, Durability durability) throws IOException {
    return RocksStorage.open(
        directory, new StorageOptions(durability, 0, 0, List.of(RocksMemory.DEFAULT), steps));
  }

  /** A batch over all three tables, as an applied write makes one. */
  private static void commitWrite(RocksStorage storage, int number) {
    Batch batch = storage.batch();
    batch.putMeta(1, bytes("applied " + number));
    batch.putLog(1, number, bytes("entry " + number));
    batch.putRecord(Id.ofKey("k" + number), "k" + number, bytes("v" + number));
    storage.commit(batch, result -> {});
  }

  @ParameterizedTest
  @EnumSource(Durability.class)
  void dataSurvivesCloseAndReopen(Durability durability) throws IOException {
    Path directory = temporary.resolve("data");
    RocksStorage before = open(directory, durability);
    commitWrite(before, 1);
    before.close();
    before.close();
    RocksStorage after = open(directory, durability);
    assertThat(after.record(Id.ofKey("k1"), "k1")).contains(bytes("v1"));
    assertThat(after.log(1, 1, 9, 100)).containsExactly(new LogEntry(1, bytes("entry 1")));
    assertThat(after.metas()).containsExactly(new ArcStorage.Meta(1, bytes("applied 1")));
    after.close();
  }

  @Test
  void committedBatchesSurviveProcessKill() throws IOException {
    Path directory = temporary.resolve("live");
    RocksStorage live = open(directory, Durability.OS);
    for (int i = 1; i <= 500; i++) {
      commitWrite(live, i);
    }
    Path asKilled = copy(directory, temporary.resolve("copy"));
    live.close();

    RocksStorage found = open(asKilled, Durability.OS);
    assertThat(found.log(1, 1, 1_000, 1 << 20)).hasSize(500);
    assertThat(found.scan(Arc.CIRCLE, Optional.empty(), 1 << 20)).hasSize(500);
    found.close();
  }

  /** What a log may end with after the power went, or after a bit has rotted. */
  enum Tail {
    CUT {
      @Override
      void spoil(RandomAccessFile log) throws IOException {
        log.setLength(log.length() - SPOILT);
      }
    },
    GARBLED {
      @Override
      void spoil(RandomAccessFile log) throws IOException {
        log.seek(log.length() - SPOILT);
        log.write(new byte[] {9, 9, 9, 9, 9});
      }
    },
    ZEROED {
      @Override
      void spoil(RandomAccessFile log) throws IOException {
        long length = log.length();
        log.setLength(length - SPOILT);
        log.setLength(length + 4096);
      }
    };

    private static final int SPOILT = 5;

    abstract void spoil(RandomAccessFile log) throws IOException;
  }

  @ParameterizedTest
  @EnumSource(Tail.class)
  void tornBatchIsDroppedWholeAndEarlierBatchesSurvive(Tail tail) throws IOException {
    Path directory = temporary.resolve("live");
    RocksStorage live = open(directory, Durability.OS);
    for (int i = 1; i <= 20; i++) {
      commitWrite(live, i);
    }
    Path torn = copy(directory, temporary.resolve("torn"));
    live.close();
    try (RandomAccessFile log = new RandomAccessFile(writeAheadLog(torn).toFile(), "rw")) {
      tail.spoil(log);
    }

    RocksStorage found = open(torn, Durability.OS);
    assertThat(found.log(1, 1, 1_000, 1 << 20)).hasSize(19);
    assertThat(found.record(Id.ofKey("k19"), "k19")).isPresent();
    assertThat(found.record(Id.ofKey("k20"), "k20")).isEmpty();
    assertThat(found.metas()).containsExactly(new ArcStorage.Meta(1, bytes("applied 19")));
    commitWrite(found, 20);
    assertThat(found.record(Id.ofKey("k20"), "k20")).isPresent();
    found.close();
  }

  @Test
  void withFsyncABatchIsReadableAtOnceAndConfirmedLaterInOrder() throws Exception {
    RocksStorage storage = open(temporary.resolve("data"), Durability.FSYNC);
    List<Integer> told = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      int number = i;
      Batch batch = storage.batch();
      batch.putLog(1, i, bytes("entry"));
      storage.commit(
          batch,
          result -> {
            assertThat(result.isOk()).isTrue();
            told.add(number);
          });
      assertThat(storage.log(1, i, i, 100)).hasSize(1);
    }
    while (told.size() < 50) {
      steps.runOne();
    }
    assertThat(told).isSorted().hasSize(50);
    storage.close();
  }

  @Test
  void replayableBatchIsConfirmedWithoutSync() throws Exception {
    Path directory = temporary.resolve("data");
    RocksStorage storage = open(directory, Durability.FSYNC);
    List<Boolean> told = new ArrayList<>();
    Batch batch = storage.batch();
    batch.putRecord(Id.MAX, "key", bytes("value"));
    storage.commitReplayable(batch, result -> told.add(result.isOk()));
    assertThat(storage.record(Id.MAX, "key")).contains(bytes("value"));
    assertThat(told).isEmpty();
    storage.setShortOfSpace(true);
    storage.pressure();
    while (told.isEmpty()) {
      steps.runOne();
    }
    assertThat(told).containsExactly(true);
    assertThat(storage.syncs()).isZero();
    storage.close();
    assertThat(open(directory, Durability.FSYNC).record(Id.MAX, "key")).contains(bytes("value"));
  }

  @Test
  void closeConfirmsPendingCommits() throws IOException {
    RocksStorage storage = open(temporary.resolve("data"), Durability.FSYNC);
    List<Boolean> told = new ArrayList<>();
    storage.commit(storage.batch(), result -> told.add(result.isOk()));
    storage.close();
    steps.run();
    assertThat(told).containsExactly(true);
  }

  @Test
  void closedStorageThrowsOnUse() throws IOException {
    Path directory = temporary.resolve("data");
    RocksStorage storage = open(directory, Durability.OS);
    storage.close();
    assertThatThrownBy(storage::metas)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining(directory + " is closed");
  }

  @Test
  void rejectsSecondOpenOfSameDirectory() throws IOException {
    Path directory = temporary.resolve("data");
    RocksStorage first = open(directory, Durability.OS);
    assertThatThrownBy(() -> open(directory, Durability.OS))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("storage directory " + directory + " is in use by another node");
    commitWrite(first, 1);
    assertThat(first.record(Id.ofKey("k1"), "k1")).isPresent();
    first.close();
  }

  @Test
  void errorNamesCorruptDirectory() throws IOException {
    Path directory = temporary.resolve("data");
    RocksStorage storage = open(directory, Durability.OS);
    commitWrite(storage, 1);
    storage.close();
    Files.writeString(directory.resolve("CURRENT"), "no manifest\n");
    assertThatThrownBy(() -> open(directory, Durability.OS))
        .isInstanceOf(DamagedStorageException.class)
        .hasMessageContaining("storage directory " + directory + " is damaged");
  }

  @Test
  void rejectsFileInPlaceOfDirectory() throws IOException {
    Path file = Files.writeString(temporary.resolve("file"), "not a directory");
    assertThatThrownBy(() -> open(file, Durability.OS))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("storage directory " + file);
  }

  @Test
  void reportsADeletedDirectoryAsAFailureBeforeAnyWriteFails() throws Exception {
    Path directory = temporary.resolve("deleted");
    RocksStorage storage = open(directory, Durability.OS);
    deleteTree(directory);

    Await.await().until(() -> storage.space().isLow());
    assertThat(storage.failure()).get().asString().contains(directory + ": the directory was");
    storage.close();
  }

  @ParameterizedTest
  @EnumSource(Durability.class)
  @Tag("integration")
  void afterAFailedWriteEveryCommitFailsAndTheFaultIsRemembered(Durability durability)
      throws Exception {
    Path directory = temporary.resolve("doomed");
    RocksStorage storage = open(directory, durability);
    deleteTree(directory);

    // Without its directory RocksDB fails as soon as it has to begin another file.
    List<Result<Void>> told = new ArrayList<>();
    for (int i = 0; i < 1_000 && told.stream().allMatch(Result::isOk); i++) {
      Batch batch = storage.batch();
      batch.putRecord(Id.ofKey("k" + i), "k" + i, Bytes.of(new byte[512 << 10]));
      storage.commit(batch, told::add);
    }
    Result<Void> first = told.getLast();
    assertThat(first).isInstanceOf(Result.Failed.class);
    assertThat(first.toString()).contains("storage: " + directory);

    List<Result<Void>> later = new ArrayList<>();
    Batch batch = storage.batch();
    batch.putMeta(9, bytes("after the fault"));
    storage.commit(batch, later::add);
    assertThat(later).containsExactly(first);
    assertThat(storage.failure()).hasValueSatisfying(e -> assertThat(first.toString()).contains(e));
    assertThat(isWritable(storage)).isFalse();
    Files.createDirectory(directory);
    assertThat(isWritable(storage)).isTrue();
    Await.await().until(() -> storage.space().level() == SpaceLevel.OK);
    storage.close();
    steps.run();
    assertThat(later).hasSize(1);
  }

  /** RocksDB begins a new log after a failed write, and may be closed before it has flushed. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLogOfAnotherSizeIsDamageOnlyIfALaterLogHasWrites(boolean hasLaterWrite) throws Exception {
    Path directory = temporary.resolve("running");
    Path copy = Files.createDirectory(temporary.resolve("copy"));
    RocksStorage running = open(directory, Durability.OS);
    commitWrite(running, 1);
    commitWrite(running, 2);
    running.tables().database().pauseBackgroundWork();
    try (FlushOptions options = new FlushOptions().setWaitForFlush(false)) {
      running.tables().database().flush(options, running.tables().family(Table.RECORDS));
    }
    if (hasLaterWrite) {
      commitWrite(running, 3);
    }
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
    }
    running.tables().database().continueBackgroundWork();
    running.close();
    assertThat(LogScan.logs(copy)).hasSize(2);
    Path first = LogScan.logs(copy).get(0);
    // The beginning of a failed write, of which the next log has recorded another size.
    Files.write(first, Arrays.copyOf(Files.readAllBytes(first), 5), StandardOpenOption.APPEND);

    if (hasLaterWrite) {
      assertThatThrownBy(() -> open(copy, Durability.OS))
          .isInstanceOf(DamagedStorageException.class);
    } else {
      RocksStorage reopened = open(copy, Durability.OS);
      assertThat(reopened.record(Id.ofKey("k2"), "k2")).contains(bytes("v2"));
      reopened.close();
    }
  }

  private boolean isWritable(RocksStorage storage) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    storage.probe(result::complete);
    Await.await()
        .pollInSameThread()
        .until(() -> {
          steps.run();
          return result.isDone();
        });
    return result.join();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fullDiskReclaimsSpaceOfOverwrittenRows(boolean restart) throws IOException {
    Path directory = temporary.resolve("full");
    StorageOptions full =
        new StorageOptions(
            Durability.OS, Long.MAX_VALUE / 2, 0, List.of(RocksMemory.DEFAULT), steps);
    RocksStorage first = RocksStorage.open(directory, full);
    Random random = new Random(1);
    for (int size : new int[] {400_000, 1}) {
      for (int i = 0; i < 10; i++) {
        byte[] value = new byte[size];
        random.nextBytes(value);
        Batch batch = first.batch();
        batch.putRecord(Id.ofKey("k" + i), "k" + i, Bytes.of(value));
        batch.putLog(1, i, Bytes.of(value));
        first.commit(batch, result -> {});
      }
    }
    if (restart) {
      first.close();
    }
    RocksStorage storage = restart ? RocksStorage.open(directory, full) : first;
    Await.await().until(() -> storage.space().isLow() && sizeOf(directory) < 400_000);
    assertThat(storage.record(Id.ofKey("k3"), "k3").map(Bytes::size)).hasValue(1);
    storage.close();
  }

  private static long sizeOf(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }

  /** Whole ones would no longer fit the cache one day, and then each read would read them anew. */
  @Test
  void largeFilesUsePartitionedIndexes() throws Exception {
    Path directory = temporary.resolve("data");
    RocksMemory small = new RocksMemory(1 << 20, 1 << 20);
    RocksStorage storage =
        RocksStorage.open(
            directory, new StorageOptions(Durability.OS, 0, 0, List.of(small), steps));
    for (int i = 0; i < 20_000; i++) {
      Batch batch = storage.batch();
      batch.putRecord(Id.ofKey("k" + i), "k" + i, Bytes.of(new byte[200]));
      storage.commit(batch, result -> {});
    }
    storage.close();
    assertThat(tables(directory, Table.RECORDS))
        .isNotEmpty()
        .allSatisfy(
            file -> assertThat(file.getIndexPartitions()).isGreaterThan(file.getDataSize() >> 20));
  }

  @Test
  void keyIndexTombstonesAreCompactedWithoutFurtherWrites() throws Exception {
    Path directory = temporary.resolve("data");
    RocksStorage storage = open(directory, Durability.OS);
    Batch batch = storage.batch();
    batch.putKey("kept", 0);
    for (int i = 0; i < 5_000; i++) {
      batch.putKey("k" + i, 0);
      batch.removeKey("k" + i);
    }
    storage.commit(batch, result -> {});
    Await.await()
        .pollInSameThread()
        .until(() -> {
          storage.space();
          try {
            return tables(directory, Table.KEYS).stream()
                .map(TableProperties::getNumEntries)
                .toList()
                .equals(List.of(1L));
          } catch (RocksDBException fileWasReplaced) {
            return false;
          }
        });
    storage.close();
  }

  private static List<TableProperties> tables(Path directory, Table table) throws RocksDBException {
    List<ColumnFamilyDescriptor> families = new ArrayList<>();
    families.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY));
    families.add(new ColumnFamilyDescriptor(RocksTables.name(table)));
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    try (RocksDB database = RocksDB.openReadOnly(directory.toString(), families, handles)) {
      List<TableProperties> found =
          List.copyOf(database.getPropertiesOfAllTables(handles.get(1)).values());
      handles.forEach(ColumnFamilyHandle::close);
      return found;
    }
  }

  @Test
  void nativeLibraryLeavesNoTemporaryFiles() {
    assertThat(temporary.resolve("contract").resolve("native")).doesNotExist();
  }

  private static Path copy(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.copy(file, to.resolve(file.getFileName()));
      }
    }
    return to;
  }

  private static Path writeAheadLog(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.toString().endsWith(".log"))
          .max(Comparator.comparing(Path::toString))
          .orElseThrow();
    }
  }

  private static void deleteTree(Path top) throws IOException {
    try (Stream<Path> paths = Files.walk(top)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }
}
