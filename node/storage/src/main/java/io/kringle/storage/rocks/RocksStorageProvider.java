package io.kringle.storage.rocks;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.Integrity;
import io.kringle.storage.StorageOptions;
import io.kringle.storage.StorageProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Provides the RocksDB storage engine, {@link RocksStorage}. */
public final class RocksStorageProvider implements StorageProvider {
  @Override
  public String name() {
    return "rocksdb";
  }

  @Override
  public boolean isPersistent() {
    return true;
  }

  @Override
  public Optional<Class<? extends Record>> settings() {
    return Optional.of(RocksMemory.class);
  }

  @Override
  public ArcStorage open(Optional<Path> directory, StorageOptions options) throws IOException {
    return RocksStorage.open(directory.orElseThrow(), options);
  }

  @Override
  public ArcStorage openBeforeDamage(Path directory, StorageOptions options, Integrity verdict)
      throws IOException {
    return RocksStorage.openBeforeDamage(directory, options, verdict);
  }

  /** Returns the write-ahead logs, unless the damage is known to be in a table. */
  @Override
  public List<Path> filesToRepair(Path directory) throws IOException {
    return RocksFault.isCorrupt(directory) ? List.of() : LogScan.logs(directory);
  }

  @Override
  public Optional<List<ArcStorage.Meta>> remainingMetas(Path directory) {
    return RocksStorage.remainingMetas(directory);
  }

  /** With a gap in a write-ahead log, the tables show a state that has never existed. */
  @Override
  public Optional<Remains> openRemains(Path directory) throws IOException {
    return LogScan.findDamage(directory).isPresent()
        ? Optional.empty()
        : RocksRemains.open(directory).map(Remains.class::cast);
  }
}
