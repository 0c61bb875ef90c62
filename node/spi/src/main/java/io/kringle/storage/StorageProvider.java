package io.kringle.storage;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.Integrity;
import io.kringle.replication.StorageReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.TreeMap;

/**
 * Plugs a storage engine into a node. An implementation has a public constructor without parameters
 * and is listed in {@code META-INF/services/io.kringle.storage.StorageProvider}; the setting {@code
 * kringle.store.engine} chooses it by its name.
 */
public interface StorageProvider {

  /** Returns the name that selects this engine, in lower case. */
  String name();

  /** Whether records outlive the process, so that the engine needs a directory. */
  boolean isPersistent();

  /**
   * Returns the public record to which the node binds the settings below {@code
   * kringle.store.NAME}, for {@link StorageOptions#settings}. Their defaults go into the module's
   * {@code reference.conf}.
   */
  default Optional<Class<? extends Record>> settings() {
    return Optional.empty();
  }

  /**
   * Opens or creates the storage.
   *
   * @param directory owned by this storage, and possibly missing; present if the engine is
   *     persistent
   * @throws DamagedStorageException if durable data cannot be read; nothing is changed then
   * @throws IOException if the directory is in use, or cannot be read or written; the message names
   *     it
   */
  ArcStorage open(Optional<Path> directory, StorageOptions options) throws IOException;

  /**
   * Opens a damaged storage as of the last state before the damage, and discards all later changes.
   *
   * @param verdict the result of {@link ArcStorage#integrity}, which must be durable before
   *     anything is discarded
   * @throws DamagedStorageException if there is no such state, which is the default; the node then
   *     tries {@link #openRemains}
   * @throws IOException as {@link #open}
   */
  default ArcStorage openBeforeDamage(Path directory, StorageOptions options, Integrity verdict)
      throws IOException {
    throw new DamagedStorageException(
        "storage engine " + name() + " cannot roll back the damaged storage in " + directory);
  }

  /** Returns the files that {@link #openBeforeDamage} changes; the node backs them up first. */
  default List<Path> filesToRepair(Path directory) throws IOException {
    return List.of();
  }

  /**
   * Returns the readable arc metadata of a damaged storage, without changing it; empty if nothing
   * can be read. The node learns from it whether it is the only voter of an arc. It may be stale.
   */
  default Optional<List<ArcStorage.Meta>> remainingMetas(Path directory) {
    return Optional.empty();
  }

  /**
   * Opens a damaged storage for reading, without changing it. The node copies all that is readable
   * into an empty storage. If writes are missing, it then opens that with {@link
   * #openBeforeDamage}.
   *
   * @return empty if not even the metadata can be trusted, which is the default; the node then
   *     starts as a new member
   */
  default Optional<Remains> openRemains(Path directory) throws IOException {
    return Optional.empty();
  }

  /**
   * A damaged storage. A read that meets the damage throws {@link java.io.UncheckedIOException}.
   */
  interface Remains extends StorageReader, AutoCloseable {
    /** Returns the metadata of all arcs. */
    List<ArcStorage.Meta> metas();

    /** As {@link ArcStorage#sequence}. */
    long sequence();

    /** As {@link ArcStorage#integrity}; what is unreadable does not count. */
    Integrity integrity();

    @Override
    void close();
  }

  /** Returns the engines on the class path. */
  static List<StorageProvider> installed() {
    return ServiceLoader.load(StorageProvider.class).stream()
        .map(ServiceLoader.Provider::get)
        .toList();
  }

  /**
   * Finds an engine on the class path.
   *
   * @throws IllegalArgumentException if no engine has that name
   */
  static StorageProvider named(String name) {
    TreeMap<String, StorageProvider> providers = new TreeMap<>();
    for (StorageProvider provider : installed()) {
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
          "unknown storage engine '%s'; available engines: %s"
              .formatted(name, String.join(", ", providers.keySet())));
    }
    return found;
  }
}
