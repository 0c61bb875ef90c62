package io.kringle.storage.memory;

import io.kringle.replication.ArcStorage;
import io.kringle.storage.StorageOptions;
import io.kringle.storage.StorageProvider;
import java.nio.file.Path;
import java.util.Optional;

/** Provides the in-memory storage engine, {@link MemoryStorage}. */
public final class MemoryStorageProvider implements StorageProvider {
  @Override
  public String name() {
    return "memory";
  }

  @Override
  public boolean isPersistent() {
    return false;
  }

  @Override
  public ArcStorage open(Optional<Path> directory, StorageOptions options) {
    return new MemoryStorage(options.step(), options.memoryLimitBytes());
  }
}
