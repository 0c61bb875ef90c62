package io.kringle.node.files;

import io.kringle.KringleException;
import io.kringle.codec.KryoCodec;
import io.kringle.common.HeapShares;
import io.kringle.common.io.FileFailures;
import io.kringle.common.io.Logs;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.ApiFailures;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Integrity;
import io.kringle.replication.protocol.NoStorage;
import io.kringle.replication.protocol.SoleVoter;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.storage.DamagedStorageException;
import io.kringle.storage.StorageFailedException;
import io.kringle.storage.StorageOptions;
import io.kringle.storage.StorageProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;

/**
 * Opens a node's storage engine, and decides how the node starts if its data is corrupt. The node
 * cannot know whether the other replicas are intact, so it keeps all that it can:
 *
 * <ul>
 *   <li>It backs up the damaged files, and continues with what was written before the damage. Its
 *       storage reports {@link Integrity#DAMAGED}, and its replica groups repair it.
 *   <li>If the storage has no such state, the node backs up all of it, and continues with a copy of
 *       what is readable.
 *   <li>If not even the metadata is readable, it backs up everything, and starts as a new member.
 *   <li>If it is the only voter of an arc, it does none of this unless {@code
 *       kringle.store.accept-damage} is set. No other node could repair it, so its storage then
 *       reports {@link Integrity#TRUNCATED}.
 * </ul>
 */
public record StorageOpener(NodeConfig config, KryoCodec codec, RememberedPeers remembered) {
  private static final Logger LOG = Logs.get(StorageOpener.class);

  /**
   * Opens the storage; {@code steps} runs its callbacks in steps of the node.
   *
   * @throws RecordsLostException if the node has to start as a new member
   * @throws KringleException if the node must not start
   */
  public ArcStorage open(Optional<DataDirectory> data, Executor steps) {
    if (config.client()) {
      data.filter(DataDirectory::holdsRecords).ifPresent(StorageOpener::refuseReplicas);
      return new NoStorage();
    }
    try {
      ArcStorage storage = open(data, options(config, steps));
      label(data, storage);
      return storage;
    } catch (IOException unreadable) {
      String reason = FileFailures.explain(unreadable);
      throw ApiFailures.cannotStart(reason, new StorageFailedException(reason, unreadable));
    }
  }

  static StorageOptions options(NodeConfig config, Executor steps) {
    NodeConfig.Storage settings = config.storage();
    return new StorageOptions(
        config.durability(),
        settings.reserveBytes(),
        (long) (HeapShares.maxHeapBytes() * settings.memoryShare()),
        settings.engineSettings(),
        steps);
  }

  private void label(Optional<DataDirectory> data, ArcStorage storage) {
    try {
      data.filter(it -> config.persistsRecords() && it.holdsRecords())
          .ifPresent(DataDirectory::labelRecords);
    } catch (KringleException unwritable) {
      storage.close();
      throw unwritable;
    }
  }

  /** The replica groups count on these records, and a client would never serve them. */
  private static void refuseReplicas(DataDirectory directory) {
    throw ApiFailures.cannotStart(
        "a client cannot use a data directory that holds replicas (%s): start the node without --client (kringle.client) and run 'kringle leave' first, or give the client another directory"
            .formatted(directory.records()));
  }

  private ArcStorage open(Optional<DataDirectory> data, StorageOptions options) throws IOException {
    try {
      return config
          .storageProvider()
          .open(
              data.map(config.persistsRecords() ? DataDirectory::records : DataDirectory::scratch),
              options);
    } catch (DamagedStorageException damage) {
      return openDamaged(data.orElseThrow(), damage, options);
    }
  }

  /** Opens the records up to the damage, if the node may continue with them. */
  private ArcStorage openDamaged(
      DataDirectory directory, DamagedStorageException damage, StorageOptions options)
      throws IOException {
    boolean isAlone = isSoleVoter(directory);
    if (isAlone && !config.storage().acceptDamage()) {
      throw ApiFailures.cannotStart(
          damage.getMessage()
              + ". No other node has these records. Restore the directory from a backup, or accept"
              + " the loss of all that cannot be read with kringle.store.accept-damage = true",
          damage);
    }
    Integrity verdict = isAlone ? Integrity.TRUNCATED : Integrity.DAMAGED;
    Path place = directory.records();
    StorageProvider engine = config.storageProvider();
    List<Path> files = engine.filesToRepair(place);
    if (!files.isEmpty()) {
      directory.copyAside(files);
    }
    try {
      ArcStorage before = engine.openBeforeDamage(place, options, verdict);
      LOG.error(
          "{}: continuing without the records that were written after the damage",
          damage.getMessage());
      return before;
    } catch (DamagedStorageException noSuchMoment) {
      String reason = String.valueOf(noSuchMoment.getMessage());
      if (!new StorageSalvage(engine, options, codec).replace(directory, verdict, reason)) {
        throw new RecordsLostException(reason);
      }
      return engine.open(Optional.of(place), options);
    }
  }

  private boolean isSoleVoter(DataDirectory directory) {
    Optional<List<ArcStorage.Meta>> metas =
        config.storageProvider().remainingMetas(directory.records());
    if (metas.isEmpty() || metas.get().isEmpty()) {
      return config.replicas() == 1 || remembered.snapshot().isEmpty();
    }
    Identity self = directory.identity();
    return SoleVoter.ofAny(metas.get(), codec, self.id(), self.incarnation());
  }
}
