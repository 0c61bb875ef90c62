package io.kringle.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Durability;
import io.kringle.common.Bytes;
import io.kringle.common.io.SyncedFiles;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.ArcStorage.Batch;
import io.kringle.replication.Integrity;
import io.kringle.ring.Id;
import io.kringle.storage.DamagedStorageException;
import io.kringle.storage.StorageOptions;
import io.kringle.testkit.StepQueue;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real write-ahead logs in which something is not what it was. */
final class DamagedLogTest {
  private static final int BATCHES = 400;

  /** Into a record's header and its content. */
  private static final int CONTENT = 40;

  @TempDir Path temporary;
  private final StepQueue steps = new StepQueue();
  private long lastBatchAt;

  private static Bytes bytes(String text) {
    return Bytes.of(text.getBytes(StandardCharsets.UTF_8));
  }

  private RocksStorage open(Path directory) throws IOException {
    return RocksStorage.open(directory, options());
  }

  private StorageOptions options() {
    return new StorageOptions(Durability.FSYNC, 0, 0, List.of(RocksMemory.DEFAULT), steps);
  }

  private static void commit(RocksStorage storage, int number) {
    Batch batch = storage.batch();
    batch.putMeta(1, bytes("applied " + number));
    batch.putLog(1, number, bytes("entry " + number));
    batch.putRecord(Id.ofKey("k" + number), "k" + number, bytes("v".repeat(200) + number));
    storage.commit(batch, result -> {});
  }

  /** What a process leaves that is killed after so many batches. */
  private Path killedAfter(int batches) throws IOException {
    Path live = temporary.resolve("live");
    RocksStorage storage = open(live);
    for (int i = 1; i <= batches; i++) {
      lastBatchAt = Files.size(onlyLog(live));
      commit(storage, i);
    }
    Path left = copy(live);
    storage.close();
    // A test that cuts the log short means a write that was never synced.
    Files.deleteIfExists(left.resolve(SyncedSequence.NAME));
    return left;
  }

  private Path copy(Path live) throws IOException {
    Path copy = Files.createDirectories(temporary.resolve("left"));
    try (Stream<Path> files = Files.list(live)) {
      for (Path each : files.filter(Files::isRegularFile).toList()) {
        Files.copy(each, copy.resolve(each.getFileName()));
      }
    }
    return copy;
  }

  private static Path onlyLog(Path directory) throws IOException {
    List<Path> logs = LogScan.logs(directory);
    assertThat(logs).hasSize(1);
    return logs.get(0);
  }

  private static void flip(Path file, long at) throws IOException {
    try (RandomAccessFile changed = new RandomAccessFile(file.toFile(), "rw")) {
      changed.seek(at);
      int before = changed.read();
      changed.seek(at);
      changed.write(before ^ 0x10);
    }
  }

  private static int entries(RocksStorage storage) {
    return storage.log(1, 1, BATCHES, 1 << 30).size();
  }

  /** Of the first block, and of one in the middle: checksum, length, type, content. */
  @ParameterizedTest
  @ValueSource(ints = {0, 4, 5, 6, CONTENT, 65_536, 65_540, 65_541, 65_542, 65_536 + CONTENT})
  void flippedBitFailsOpenWithFileAndOffset(int at) throws IOException {
    Path directory = killedAfter(BATCHES);
    Path log = onlyLog(directory);
    flip(log, at);

    assertThatThrownBy(() -> open(directory))
        .isInstanceOf(DamagedStorageException.class)
        .hasMessageContaining("storage directory " + directory + " is damaged")
        .hasMessageContaining(log.getFileName() + " is corrupt at byte");
  }

  @Test
  void logThatLostSyncedWritesIsAPossibleLossOnce() throws IOException {
    Path directory = temporary.resolve("stopped");
    RocksStorage storage = open(directory);
    for (int i = 1; i <= BATCHES; i++) {
      commit(storage, i);
    }
    storage.close();
    SyncedFiles.truncate(onlyLog(directory), Files.size(onlyLog(directory)) / 2);

    RocksStorage found = open(directory);
    assertThat(entries(found)).isBetween(1, BATCHES - 1);
    assertThat(found.integrity()).isEqualTo(Integrity.TRUNCATED);
    found.integrityRecorded();
    found.close();

    RocksStorage again = open(directory);
    assertThat(again.integrity()).isEqualTo(Integrity.INTACT);
    again.close();
  }

  @Test
  void detectsFlippedBitInSingleBlockLog() throws IOException {
    Path directory = killedAfter(20);
    flip(onlyLog(directory), Files.size(onlyLog(directory)) / 2);

    assertThatThrownBy(() -> open(directory)).isInstanceOf(DamagedStorageException.class);
  }

  @Test
  void failedOpenLeavesDamagedLogUnchanged() throws IOException {
    Path directory = killedAfter(BATCHES);
    flip(onlyLog(directory), Files.size(onlyLog(directory)) / 2);
    byte[] before = Files.readAllBytes(onlyLog(directory));

    assertThatThrownBy(() -> open(directory)).isInstanceOf(DamagedStorageException.class);
    assertThat(RocksStorage.remainingMetas(directory)).isPresent();

    assertThat(Files.readAllBytes(onlyLog(directory))).isEqualTo(before);
  }

  @Test
  void canRecoverStateFromBeforeDamage() throws IOException {
    Path directory = killedAfter(BATCHES);
    flip(onlyLog(directory), Files.size(onlyLog(directory)) / 2);

    RocksStorage found = RocksStorage.openBeforeDamage(directory, options(), Integrity.DAMAGED);
    int left = entries(found);
    assertThat(left).isBetween(BATCHES / 2 - 10, BATCHES / 2 + 10);
    assertThat(found.metas()).containsExactly(new ArcStorage.Meta(1, bytes("applied " + left)));
    found.close();

    RocksStorage again = open(directory);
    assertThat(entries(again)).isEqualTo(left);
    assertThat(again.integrity()).isEqualTo(Integrity.DAMAGED);
    again.close();
  }

  @Test
  void aWrongLengthInTheLastBlockIsNotTakenForTheEnd() throws IOException {
    Path directory = killedAfter(3);
    flip(onlyLog(directory), 5);

    assertThatThrownBy(() -> open(directory)).isInstanceOf(DamagedStorageException.class);
  }

  /** In the first block, at the start of a later one, and in the last one. */
  @ParameterizedTest
  @ValueSource(ints = {4_096, 65_536, 102_400})
  void aHoleOfBlankSectorsEndsTheLogAndIsAPossibleLoss(int at) throws IOException {
    Path directory = killedAfter(BATCHES);
    assertThat(Files.size(onlyLog(directory))).isGreaterThan(at + 2_048L);
    blank(onlyLog(directory), at, 512);

    RocksStorage found = open(directory);
    int left = entries(found);
    assertThat(left).isBetween(1, BATCHES - 1);
    assertThat(found.metas()).containsExactly(new ArcStorage.Meta(1, bytes("applied " + left)));
    assertThat(found.integrity()).isEqualTo(Integrity.TRUNCATED);
    found.close();
  }

  @Test
  void aTailThatWasNeverWrittenIsHarmless() throws IOException {
    Path directory = killedAfter(BATCHES);
    blank(onlyLog(directory), 65_536 - 512, (int) Files.size(onlyLog(directory)));

    RocksStorage found = open(directory);
    assertThat(entries(found)).isBetween(1, BATCHES - 1);
    assertThat(found.integrity()).isEqualTo(Integrity.INTACT);
    found.close();
  }

  @Test
  void aFlippedBitInTheLastBatchIsAPossibleLoss() throws IOException {
    Path directory = killedAfter(BATCHES);
    flip(onlyLog(directory), lastBatchAt + CONTENT);

    RocksStorage found = open(directory);
    assertThat(entries(found)).isEqualTo(BATCHES - 1);
    assertThat(found.integrity()).isEqualTo(Integrity.TRUNCATED);
    found.close();
  }

  private static void blank(Path file, long at, int length) throws IOException {
    try (RandomAccessFile changed = new RandomAccessFile(file.toFile(), "rw")) {
      changed.seek(at);
      changed.write(new byte[length]);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5, 7, 8, CONTENT, 200})
  void aTornTailIsHarmless(int bytesOfTheLastBatch) throws IOException {
    Path directory = killedAfter(BATCHES);
    cut(onlyLog(directory), lastBatchAt + bytesOfTheLastBatch);

    RocksStorage found = open(directory);
    assertThat(entries(found)).isEqualTo(BATCHES - 1);
    assertThat(found.integrity()).isEqualTo(Integrity.INTACT);
    found.close();
  }

  private static void cut(Path file, long length) throws IOException {
    try (RandomAccessFile changed = new RandomAccessFile(file.toFile(), "rw")) {
      changed.setLength(length);
    }
  }

  @Test
  void truncatedEarlierLogFileFailsOpen() throws IOException {
    Path directory = twoLogs();
    Path first = LogScan.logs(directory).get(0);
    cut(first, Files.size(first) / 2);

    assertThatThrownBy(() -> open(directory)).isInstanceOf(DamagedStorageException.class);
  }

  @Test
  void missingEarlierLogFileFailsOpen() throws IOException {
    Path directory = twoLogs();
    Files.delete(LogScan.logs(directory).get(0));

    assertThatThrownBy(() -> open(directory)).isInstanceOf(DamagedStorageException.class);
  }

  @Test
  void aDirectoryWithoutItsManifestIsDamaged() throws IOException {
    Path directory = killedAfter(20);
    try (Stream<Path> files = Files.list(directory)) {
      for (Path each : files.toList()) {
        if (each.getFileName().toString().startsWith("MANIFEST")) {
          Files.delete(each);
        }
      }
    }

    assertThatThrownBy(() -> open(directory)).isInstanceOf(DamagedStorageException.class);
    assertThat(RocksStorage.remainingMetas(directory)).isEmpty();
  }

  /** The metadata have come to fill a log, which the other tables still need. */
  private Path twoLogs() throws IOException {
    Path live = temporary.resolve("live");
    RocksStorage storage = open(live);
    commit(storage, 1);
    for (int i = 0; i < 20; i++) {
      Batch batch = storage.batch();
      batch.putMeta(2 + i, bytes("m".repeat(100_000)));
      storage.commit(batch, result -> {});
    }
    commit(storage, 2);
    Path left = copy(live);
    storage.close();
    assertThat(LogScan.logs(left)).hasSizeGreaterThan(1);
    return left;
  }
}
