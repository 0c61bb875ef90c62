package io.kringle.node.files;

import io.kringle.KringleException;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.ApiFailures;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.protocol.Redundancy;
import io.kringle.ring.Codec;
import io.kringle.storage.DamagedStorageException;
import io.kringle.storage.StorageOptions;
import io.kringle.storage.StorageProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how a node starts when its stored data is corrupt. The decision depends on the node's
 * replica groups:
 *
 * <ul>
 *   <li>Each group has a majority without this node: the others have all records, and this node
 *       starts as a new member.
 *   <li>A group has one other member: this node continues with what was written before the damage,
 *       since the other member has the rest and the group needs both for a majority.
 *   <li>This node is alone: it refuses to start unless {@code kringle.store.accept-damage} is set.
 * </ul>
 */
public final class DamagedRecords {
  private static final Logger LOG = LoggerFactory.getLogger(DamagedRecords.class);

  private final NodeConfig config;
  private final Codec codec;
  private final DataDirectory directory;
  private final boolean knowsOthers;

  /** Creates an instance; {@code knowsOthers} says whether the node has ever met another node. */
  public DamagedRecords(
      NodeConfig config, Codec codec, DataDirectory directory, boolean knowsOthers) {
    this.config = config;
    this.codec = codec;
    this.directory = directory;
    this.knowsOthers = knowsOthers;
  }

  /**
   * Opens the records up to the damage, if the node may continue with them.
   *
   * @throws RecordsLostException if the node has to start as a new member
   * @throws KringleException if the node must not start
   */
  public ArcStorage open(DamagedStorageException damage, StorageOptions options)
      throws IOException {
    Redundancy redundancy = redundancy();
    if (redundancy == Redundancy.AMPLE) {
      throw new RecordsLostException(String.valueOf(damage.getMessage()));
    }
    if (redundancy == Redundancy.ALONE && !config.storage().acceptDamage()) {
      throw ApiFailures.cannotStart(
          damage.getMessage()
              + ". No other node has these records. Restore the directory from a backup, or accept"
              + " the loss of all later writes with kringle.store.accept-damage = true",
          damage);
    }
    return openBeforeDamage(damage, options);
  }

  /**
   * Returns whether each group has a majority without this node. Must not be called while the
   * records are open.
   */
  public boolean areKeptByOthers() {
    return redundancy() == Redundancy.AMPLE;
  }

  private ArcStorage openBeforeDamage(DamagedStorageException damage, StorageOptions options)
      throws IOException {
    Path place = directory.records();
    StorageProvider engine = config.storageProvider();
    List<Path> files = engine.filesToRepair(place);
    if (!files.isEmpty()) {
      directory.copyAside(files);
    }
    try {
      ArcStorage before = engine.openBeforeDamage(place, options);
      LOG.error(
          "{}: continuing without the records that were written after the damage",
          damage.getMessage());
      return before;
    } catch (DamagedStorageException noSuchMoment) {
      throw new RecordsLostException(String.valueOf(noSuchMoment.getMessage()));
    }
  }

  private Redundancy redundancy() {
    Optional<List<ArcStorage.Meta>> metas =
        config.storageProvider().remainingMetas(directory.records());
    if (metas.isEmpty()) {
      return knowsOthers ? Redundancy.AMPLE : Redundancy.ALONE;
    }
    Identity self = directory.identity();
    return Redundancy.of(metas.get(), codec, self.id(), self.incarnation());
  }
}
