package io.kringle.tasks.protocol.partition;

import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.EncodedItem;
import io.kringle.replication.service.ServiceContext;
import io.kringle.tasks.messages.TaskItem;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;

/** Finds the tenant queues of a partition, by skipping from the first task of one to the next. */
final class QueueDiscovery {
  /** A section consists of the queues whose names begin with the same three hex digits. */
  private static final int SECTION_DIGITS = 3;

  /** Eight priorities with 256 sections each. */
  private static final int SECTIONS = 0x800;

  /** With fewer queues, a dry run does not search the sections, since most are empty. */
  private static final int MANY_QUEUES = 3;

  /** Covers the page that {@link #firstTask} reads. */
  private static final int PAGE_BYTES = 512;

  private QueueDiscovery() {}

  /** Visits the first position of each tenant queue. */
  static void forEachQueue(CollectionView items, Consumer<String> visitor) {
    List<CollectionView.Found<TaskItem.OpenTask>> first = firstTask(items, PartitionKeys.TASK);
    while (!first.isEmpty()) {
      String position = first.get(0).key().substring(1);
      visitor.accept(position);
      first = firstTask(items, endOfQueue(position));
    }
  }

  private static List<CollectionView.Found<TaskItem.OpenTask>> firstTask(
      CollectionView items, String from) {
    return items.from(TaskItem.OpenTask.class, PartitionKeys.TASK, from, 1);
  }

  private static String endOfQueue(String position) {
    return PartitionKeys.TASK + PartitionKeys.tenantQueue(position) + "~";
  }

  /**
   * Makes the dry run of {@link #forEachQueue}. A miss hides the next queue, so the dry run goes on
   * in the next section. Otherwise each tenant would take a round of loads.
   */
  static void prefetch(ServiceContext context) {
    String after = PartitionKeys.TASK;
    int section = 0;
    int queues = 0;
    while (section < SECTIONS) {
      List<EncodedItem> page = context.stored().page(after, PAGE_BYTES);
      if (!page.isEmpty() && page.get(0).key().startsWith(PartitionKeys.TASK)) {
        String position = page.get(0).key().substring(1);
        queues++;
        section = Integer.parseInt(position, 0, SECTION_DIGITS, 16);
        after = endOfQueue(position);
      } else if (page.isEmpty() && queues >= MANY_QUEUES) {
        section++;
        after = PartitionKeys.TASK + HexFormat.of().toHexDigits(section, SECTION_DIGITS);
      } else {
        return;
      }
    }
  }
}
