package io.kringle.tasks.protocol.partition;

import io.kringle.ring.Message;
import io.kringle.tasks.messages.TaskItem;

/** Decides which items of a queue partition are restored from a backup. */
final class RestoredItems {
  private RestoredItems() {}

  /**
   * Returns false for a claim, because its node belongs to the original ring, and for a task with a
   * malformed position, on which the partition's leader would fail whenever it looks for work.
   */
  static boolean isKept(String key, Message item) {
    if (key.startsWith(PartitionKeys.TASK) && !PartitionKeys.isPosition(key.substring(1))) {
      return false;
    }
    return !key.startsWith(PartitionKeys.CLAIM)
        && !(item instanceof TaskItem.OpenTask task && !PartitionKeys.isPosition(task.id()));
  }
}
