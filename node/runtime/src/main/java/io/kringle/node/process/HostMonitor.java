package io.kringle.node.process;

import io.kringle.node.HostStatus;
import io.kringle.node.NodeStack;
import io.kringle.node.files.NodeSecurity;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.StorageSpace;
import io.kringle.storage.rocks.RocksStorage;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Reports the storage, credentials and event loop of a process in its node's status and metrics.
 */
record HostMonitor(ArcStorage storage, NodeSecurity security, NodeRuntime runtime) {
  void attach(NodeStack stack) {
    stack.setHost(this::status);
    if (storage instanceof RocksStorage onDisk) {
      stack.addMetricsSource(metrics -> metrics.counter("storage.syncs", onDisk.syncs()));
      onDisk.onSync(runtime.syncTimer());
    }
  }

  private HostStatus status() {
    return new HostStatus(
        Stream.concat(runtime.watch().warning().stream(), security.warnings().stream()).toList(),
        storage.storedBytes(),
        storage.space() instanceof StorageSpace.Disk disk
            ? OptionalLong.of(disk.freeBytes())
            : OptionalLong.empty(),
        security.certificateExpiry());
  }
}
