package io.kringle.tasks.protocol.partition;

import io.kringle.replication.ItemCollections;
import io.kringle.ring.Codec;
import io.kringle.ring.MalformedMessageException;
import io.kringle.tasks.messages.TaskItem;

/** Decides which items of a queue partition are restored from a backup. */
public final class RestoredItems {
  private RestoredItems() {}

  /**
   * Returns false for a claim, because its node belongs to the original ring, and for a task with a
   * malformed position, on which the partition's leader would fail whenever it looks for work.
   */
  public static boolean isKept(Codec codec, ItemCollections.Item item) {
    String key = item.key();
    if (key.startsWith(PartitionKeys.TASK) && !PartitionKeys.isPosition(key.substring(1))) {
      return false;
    }
    return !key.startsWith(PartitionKeys.CLAIM) && !hasMalformedId(codec, item);
  }

  private static boolean hasMalformedId(Codec codec, ItemCollections.Item item) {
    try {
      return codec.decode(item.value().array()) instanceof TaskItem.OpenTask task
          && !PartitionKeys.isPosition(task.id());
    } catch (MalformedMessageException unknown) {
      // The leader ignores such an item, which a newer release may understand.
      return false;
    }
  }
}
