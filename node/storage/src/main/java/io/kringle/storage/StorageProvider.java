package io.kringle.storage;

import io.kringle.replication.ArcStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.TreeMap;

/**
 * A storage engine. An implementation has a public constructor without parameters and is listed in
 * {@code META-INF/services/io.kringle.storage.StorageProvider}; the setting {@code
 * kringle.store.engine} chooses it by its name.
 */
public interface StorageProvider {

  /** The name for the setting, in lower case. */
  String name();

  /** Whether records outlive the process, so that the engine needs a directory. */
  boolean isPersistent();

  /**
   * Opens the storage in a directory, or creates it.
   *
   * @param directory for this storage alone, perhaps missing yet; present if the engine is
   *     persistent
   * @throws DamagedStorageException if something that was durable cannot be read; nothing is
   *     changed then
   * @throws IOException if the directory is in use, or cannot be read or written; the message names
   *     it
   */
  ArcStorage open(Optional<Path> directory, StorageOptions options) throws IOException;

  /**
   * Opens a damaged storage as of the moment before the damage, and drops all later changes for
   * good.
   *
   * @throws DamagedStorageException if there is no such moment, as with an engine that does not
   *     override this; the node then starts as a new member
   * @throws IOException as {@link #open}
   */
  default ArcStorage openBeforeDamage(Path directory, StorageOptions options) throws IOException {
    throw new DamagedStorageException(
        "storage engine " + name() + " cannot go back to before the damage in " + directory);
  }

  /** The files that {@link #openBeforeDamage} changes; the node copies them first. */
  default List<Path> filesToRepair(Path directory) throws IOException {
    return List.of();
  }

  /**
   * The arc metadata that can still be read of a damaged storage, which is left as it is. The node
   * learns from it whether other nodes have its records. Some of it may be old.
   *
   * @return empty if nothing can be read
   */
  default Optional<List<ArcStorage.Meta>> remainingMetas(Path directory) {
    return Optional.empty();
  }

  /**
   * Finds an engine on the class path.
   *
   * @throws IllegalArgumentException if there is none of that name; the message lists the names
   *     that there are
   */
  static StorageProvider named(String name) {
    TreeMap<String, StorageProvider> providers = new TreeMap<>();
    for (StorageProvider provider : ServiceLoader.load(StorageProvider.class)) {
      StorageProvider other = providers.put(provider.name(), provider);
      if (other != null) {
        throw new IllegalStateException(
            "two storage engines are named %s: %s and %s"
                .formatted(
                    provider.name(), other.getClass().getName(), provider.getClass().getName()));
      }
    }
    StorageProvider found = providers.get(name);
    if (found == null) {
      throw new IllegalArgumentException(
          "no storage engine is named '%s'; there are: %s"
              .formatted(name, String.join(", ", providers.keySet())));
    }
    return found;
  }
}
