package io.kringle.node.files;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.Integrity;
import io.kringle.replication.protocol.NoStorage;
import io.kringle.storage.DamagedStorageException;
import io.kringle.storage.StorageOptions;
import io.kringle.storage.StorageProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * An engine whose records are damaged. A directory with the file {@code hopeless} has no repair.
 * The file {@code verdict} shows the integrity that the node has asked for.
 */
public final class DamagedEngine implements StorageProvider {
  @Override
  public String name() {
    return "unreadable";
  }

  @Override
  public boolean isPersistent() {
    return true;
  }

  @Override
  public ArcStorage open(Optional<Path> directory, StorageOptions options) throws IOException {
    throw new DamagedStorageException("bad checksum");
  }

  @Override
  public List<Path> filesToRepair(Path directory) {
    return List.of(directory.resolve("log"));
  }

  @Override
  public ArcStorage openBeforeDamage(Path directory, StorageOptions options, Integrity verdict)
      throws IOException {
    Files.writeString(directory.resolve("verdict"), verdict.name());
    if (Files.exists(directory.resolve("hopeless"))) {
      throw new DamagedStorageException("bad table");
    }
    return new NoStorage();
  }
}
