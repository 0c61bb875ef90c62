package io.kringle.replication.arcs;

import io.kringle.replication.SpaceLevel;
import io.kringle.replication.StorageSpace;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.ring.Event;
import java.util.List;

/**
 * Monitors the free space and the write pressure of the storage, reports changes, and makes
 * replicas free space when it is low.
 */
public final class SpaceMonitor {
  private final ReplicationContext node;
  private final RaftGroups groups;

  /** Measured only periodically, as that is not cheap. */
  private long storedBytes;

  public SpaceMonitor(ReplicationContext node, RaftGroups groups) {
    this.node = node;
    this.groups = groups;
  }

  /** Measures after each write from now on: a fast client fills a heap within one tick. */
  public void start() {
    storedBytes = node.storage.storedBytes().orElse(0);
    node.journal.afterWrite(this::measure);
    node.pressure.onRelief(() -> groups.all().forEach(group -> group.follower.pressureFell()));
  }

  /** Runs the periodic check. */
  public void tick() {
    storedBytes = node.storage.storedBytes().orElse(0);
    measure();
    for (RaftGroup group : List.copyOf(groups.all())) {
      if (group.replica.isAlive()) {
        group.reclaimSpace();
      }
    }
  }

  private void measure() {
    node.pressure.measure();
    SpaceLevel before = node.spaceLevel();
    node.setSpace(node.storage.space(), storedBytes);
    node.storage.setShortOfSpace(node.spaceShares.isShort());
    if (node.spaceLevel() == before) {
      return;
    }
    if (before == SpaceLevel.OK || node.spaceLevel() == SpaceLevel.OK) {
      node.world.report(event(node.space()));
    }
    groups.all().forEach(group -> group.follower.spaceChanged());
  }

  private static Event event(StorageSpace space) {
    boolean isFull = space.level() != SpaceLevel.OK;
    if (space instanceof StorageSpace.Memory memory) {
      return Event.of(isFull ? "memory-full" : "memory-available")
          .with("used", size(memory.usedBytes()))
          .with("limit", size(memory.limitBytes()));
    }
    StorageSpace.Disk disk = (StorageSpace.Disk) space;
    return Event.of(isFull ? "disk-full" : "disk-available")
        .with("free", size(disk.freeBytes()))
        .with("reserve", size(disk.reserveBytes()));
  }

  private static String size(long bytes) {
    return StorageSpace.format(bytes).replace(" ", "");
  }
}
