package io.kringle.tasks.protocol.partition;

import io.kringle.replication.ItemLoader;
import io.kringle.replication.service.CollectionView;
import io.kringle.tasks.messages.TaskItem;
import java.util.Optional;

/**
 * Finds the tenants that have stored tasks in a queue partition, for its {@link FairQueue}, by
 * skipping from the first task of one to the next. It pauses at each task that is on disk, because
 * the first tasks of all tenants need not fit in the cache together.
 *
 * @param onResumed runs when a discovery that had paused is complete
 */
record QueueDiscovery(
    CollectionView items, FairQueue fairQueue, ItemLoader loader, Runnable onResumed) {

  /** Rebuilds the fair queue, within this call unless a task is on disk. */
  void begin() {
    fairQueue.beginDiscovery();
    advance();
  }

  private void advance() {
    while (fairQueue.isDiscovering() && loader.isLoaded(this::nextPosition, this::resume)) {
      nextPosition().ifPresentOrElse(fairQueue::discovered, fairQueue::endDiscovery);
    }
  }

  private void resume() {
    advance();
    if (!fairQueue.isDiscovering()) {
      onResumed.run();
    }
  }

  private Optional<String> nextPosition() {
    String from = PartitionKeys.TASK + fairQueue.undiscovered();
    return items.from(TaskItem.OpenTask.class, PartitionKeys.TASK, from, 1).stream()
        .map(found -> found.key().substring(1))
        .findFirst();
  }
}
