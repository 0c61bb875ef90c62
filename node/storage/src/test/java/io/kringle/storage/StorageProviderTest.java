package io.kringle.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Durability;
import io.kringle.replication.ArcStorage;
import io.kringle.storage.memory.MemoryStorage;
import io.kringle.storage.rocks.RocksMemory;
import io.kringle.storage.rocks.RocksStorage;
import io.kringle.testkit.StepQueue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Engines by their names. */
final class StorageProviderTest {
  private static final StorageOptions OPTIONS =
      new StorageOptions(Durability.OS, 0, 0, List.of(RocksMemory.DEFAULT), new StepQueue());

  @Test
  void theMemoryEngineNeedsNoDirectory() throws IOException {
    StorageProvider memory = StorageProvider.named("memory");
    assertThat(memory.isPersistent()).isFalse();
    assertThat(memory.open(Optional.empty(), OPTIONS)).isInstanceOf(MemoryStorage.class);
  }

  @Test
  void rocksDbKeepsItsRecordsInADirectory(@TempDir Path directory) throws IOException {
    StorageProvider rocksDb = StorageProvider.named("rocksdb");
    assertThat(rocksDb.isPersistent()).isTrue();
    ArcStorage storage = rocksDb.open(Optional.of(directory), OPTIONS);
    assertThat(storage).isInstanceOf(RocksStorage.class);
    storage.close();
    assertThat(rocksDb.filesToRepair(directory)).isNotEmpty();
  }

  @Test
  void anUnknownNameIsAnsweredWithTheNamesThatThereAre() {
    assertThatThrownBy(() -> StorageProvider.named("floppy"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("unknown storage engine 'floppy'; available engines: memory, rocksdb");
  }
}
