package io.kringle.node.files;

import io.kringle.Durability;
import io.kringle.common.Result;
import io.kringle.common.io.Logs;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Integrity;
import io.kringle.replication.protocol.Salvage;
import io.kringle.ring.Codec;
import io.kringle.storage.StorageOptions;
import io.kringle.storage.StorageProvider;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** Replaces a node's corrupt storage with a copy of its readable part, before the node starts. */
final class StorageSalvage {
  private static final Logger LOG = Logs.get(StorageSalvage.class);

  private final StorageProvider engine;
  private final Codec codec;
  private final BlockingQueue<Runnable> steps = new LinkedBlockingQueue<>();
  private final StorageOptions options;

  StorageSalvage(StorageProvider engine, StorageOptions ofNode, Codec codec) {
    this.engine = engine;
    this.codec = codec;
    this.options =
        new StorageOptions(
            Durability.FSYNC,
            ofNode.reserveBytes(),
            ofNode.memoryLimitBytes(),
            ofNode.engineSettings(),
            steps::add);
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
    ArcStorage target = engine.open(Optional.of(place), options);
    boolean hasAllLogs;
    try {
      hasAllLogs =
          new Salvage(remains, codec, changes -> commit(target, changes))
              .copy(remains.metas(), () -> remains.sequence() - target.sequence());
    } catch (UncheckedIOException unwritable) {
      throw unwritable.getCause();
    } finally {
      target.close();
    }
    Integrity integrity = hasAllLogs ? remains.integrity() : verdict;
    if (integrity != Integrity.INTACT) {
      engine.openBeforeDamage(place, options, integrity).close();
    }
  }

  private void commit(ArcStorage target, Consumer<ArcStorage.Batch> changes) {
    ArcStorage.Batch batch = target.batch();
    changes.accept(batch);
    List<Result<Void>> outcome = new ArrayList<>();
    target.commit(batch, outcome::add);
    try {
      while (outcome.isEmpty()) {
        steps.take().run();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new UncheckedIOException(new InterruptedIOException("the copy was interrupted"));
    }
    if (outcome.get(0) instanceof Result.Failed<Void> failed) {
      throw new UncheckedIOException(new IOException(failed.failure().message()));
    }
  }
}
