package io.kringle.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Durability;
import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage.Batch;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.WritePressure;
import io.kringle.ring.Id;
import io.kringle.storage.StorageOptions;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** A real RocksDB whose flushes and compactions are paused. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class WriteStallTest {
  private static final int MEMTABLE = 1 << 20;

  @TempDir Path temporary;
  private Path directory;
  private RocksStorage storage;

  @BeforeEach
  void writeTenMemtablesWithoutAFlush() throws IOException, RocksDBException {
    directory = temporary.resolve("data");
    RocksMemory small = new RocksMemory(MEMTABLE, MEMTABLE);
    storage =
        RocksStorage.open(
            directory, new StorageOptions(Durability.OS, 1, 0, List.of(small), Runnable::run));
    assertThat(storage.pressure()).isEqualTo(WritePressure.NONE);
    storage.tables().database().pauseBackgroundWork();
    for (int i = 0; i < 100; i++) {
      Batch batch = storage.batch();
      batch.putRecord(Id.ofKey("k" + i), "k" + i, Bytes.of(new byte[MEMTABLE / 10]));
      storage.commit(batch, result -> assertThat(result.isOk()).isTrue());
    }
    awaitPressure(WritePressure.STALLED);
  }

  @AfterEach
  void close() {
    storage.close();
  }

  private void awaitPressure(WritePressure level) {
    Await.await().pollInSameThread().until(() -> storage.pressure() == level);
  }

  @Test
  void commitsDoNotBlockAndThePressureEndsWithoutFurtherWrites() throws RocksDBException {
    storage.tables().database().continueBackgroundWork();
    awaitPressure(WritePressure.NONE);
    assertThat(storage.space().level()).isEqualTo(SpaceLevel.OK);
  }

  @Test
  void aFailedFlushBecomesAFaultInsteadOfEndlessPressure() throws IOException, RocksDBException {
    Files.move(directory, temporary.resolve("gone"));
    storage.tables().database().continueBackgroundWork();
    awaitPressure(WritePressure.NONE);
    assertThat(storage.space().level()).isEqualTo(SpaceLevel.FULL);
  }
}
