package io.kringle.node.process;

import io.kringle.codec.KryoCodec;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.files.DamagedRecords;
import io.kringle.node.files.DataDirectory;
import io.kringle.node.spi.ApiFailures;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.NoStorage;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.storage.DamagedStorageException;
import io.kringle.storage.StorageOptions;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Opens a node's storage engine at startup, and decides what happens to damaged records. */
record StorageOpener(NodeConfig config, KryoCodec codec, RememberedPeers remembered) {
  /** Opens the storage; {@code steps} runs its callbacks in steps of the node. */
  ArcStorage open(Optional<DataDirectory> data, Executor steps) {
    if (config.client()) {
      data.filter(DataDirectory::holdsRecords).ifPresent(StorageOpener::refuseReplicas);
      return new NoStorage();
    }
    NodeConfig.Storage settings = config.storage();
    StorageOptions options =
        new StorageOptions(
            config.durability(),
            settings.reserveBytes(),
            (long) (Runtime.getRuntime().maxMemory() * settings.memoryShare()),
            settings.rocksdb(),
            steps);
    try {
      return open(data, options);
    } catch (IOException unreadable) {
      throw ApiFailures.cannotStart(String.valueOf(unreadable.getMessage()), unreadable);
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
      return damaged(data.orElseThrow()).open(damage, options);
    }
  }

  DamagedRecords damaged(DataDirectory directory) {
    return new DamagedRecords(config, codec, directory, !remembered.snapshot().isEmpty());
  }
}
