package io.kringle.node.files;

import io.kringle.common.io.Logs;
import io.kringle.replication.Integrity;
import io.kringle.replication.protocol.Salvage;
import io.kringle.ring.Codec;
import io.kringle.storage.StorageOptions;
import io.kringle.storage.StorageProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;

/** Replaces a node's corrupt storage with a copy of its readable part, before the node starts. */
final class StorageSalvage {
  private static final Logger LOG = Logs.get(StorageSalvage.class);

  private final StorageProvider engine;
  private final Codec codec;
  private final StorageOptions options;

  StorageSalvage(StorageProvider engine, StorageOptions ofNode, Codec codec) {
    this.engine = engine;
    this.codec = codec;
    this.options = BlockingStorage.synced(ofNode, _ -> {});
  }

  /**
   * Returns whether there was anything to copy. After an exception, the records are unchanged.
   *
   * @param verdict the integrity that the copy reports if it lacks log entries
   */
  boolean replace(DataDirectory directory, Integrity verdict, String damage) throws IOException {
    Optional<StorageProvider.Remains> found = engine.openRemains(directory.records());
    if (found.isEmpty()) {
      return false;
    }
    LOG.error(
        "{}: copying all readable records, which needs as much free space as they take", damage);
    try (StorageProvider.Remains remains = found.get()) {
      directory.replaceRecords(place -> copy(remains, place, verdict));
    }
    return true;
  }

  private void copy(StorageProvider.Remains remains, Path place, Integrity verdict)
      throws IOException {
    boolean hasAllLogs;
    try (BlockingStorage target = new BlockingStorage(engine, options, place)) {
      hasAllLogs =
          new Salvage(remains, codec, target::commit)
              .copy(remains.metas(), () -> remains.sequence() - target.storage().sequence());
    } catch (UncheckedIOException unwritable) {
      throw unwritable.getCause();
    }
    new RecordsLabel(place).ensure();
    Integrity integrity = hasAllLogs ? remains.integrity() : verdict;
    if (integrity != Integrity.INTACT) {
      engine.openBeforeDamage(place, options, integrity).close();
    }
  }
}
