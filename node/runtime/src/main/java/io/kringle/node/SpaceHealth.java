package io.kringle.node;

import io.kringle.replication.SpaceLevel;
import io.kringle.replication.StorageSpace;
import java.util.Optional;

/** Formats the health messages about free storage space. */
final class SpaceHealth {
  private SpaceHealth() {}

  /** Returns a problem if writes are rejected. */
  static Optional<String> problem(StorageSpace space) {
    if (space.level() == SpaceLevel.OK) {
      return Optional.empty();
    }
    String subject =
        space instanceof StorageSpace.Memory ? "the data has " : "the disk is nearly full, with ";
    return Optional.of(
        subject + space.describeLimit() + ": writes are rejected, reads and deletes continue");
  }

  /** Returns a warning from 80 % of the memory limit. */
  static Optional<String> warning(StorageSpace space) {
    if (space instanceof StorageSpace.Memory memory && memory.isLow()) {
      return Optional.of(
          "the data uses %s of the memory limit of %s (store.memory-share): delete data, or increase the heap"
              .formatted(
                  StorageSpace.format(memory.usedBytes()),
                  StorageSpace.format(memory.limitBytes())));
    }
    return Optional.empty();
  }
}
