package io.kringle.tasks.protocol.partition;

import io.kringle.replication.service.CollectionView.Found;
import io.kringle.replication.service.CollectionView.WriteBatch;
import io.kringle.tasks.messages.TaskItem;
import java.time.Duration;
import java.util.List;

/** Removes the {@link TaskItem.Expiring} items of a partition that are due, a page at a time. */
final class ExpirySweep {
  private static final int PAGE_SIZE = 1_024;
  private static final Duration BETWEEN_PAGES = Duration.ofMillis(10);

  private final PartitionState partition;
  private boolean isRunning;

  ExpirySweep(PartitionState partition) {
    this.partition = partition;
  }

  boolean isRunning() {
    return isRunning;
  }

  void begin() {
    if (!isRunning) {
      isRunning = true;
      continueAt(PartitionKeys.EXPIRING);
    }
  }

  private void continueAt(String from) {
    partition.context.whenLoaded(() -> page(from), () -> remove(page(from)));
  }

  private List<Found<TaskItem.Expiring>> page(String from) {
    return partition.items.from(TaskItem.Expiring.class, PartitionKeys.EXPIRING, from, PAGE_SIZE);
  }

  /** If the change is rejected, the next sweep repeats it. */
  private void remove(List<Found<TaskItem.Expiring>> page) {
    WriteBatch draft = partition.items.batch();
    for (Found<TaskItem.Expiring> found : page) {
      if (found.item().expires() < partition.now()) {
        draft.remove(found.key());
        if (found.item() instanceof TaskItem.KeyExpiry) {
          draft.remove(found.key().substring(PartitionKeys.EXPIRING.length()));
        }
      }
    }
    boolean isDone =
        !partition.isDeleting() && (draft.isEmpty() || partition.change(draft, 0).isEmpty());
    isRunning = isDone && page.size() == PAGE_SIZE;
    if (isRunning) {
      String last = page.get(PAGE_SIZE - 1).key();
      partition.items.whenCommitted(
          () -> partition.context.after(BETWEEN_PAGES, () -> continueAt(last)));
    }
  }
}
