package io.kringle.tasks.protocol.partition;

import io.kringle.common.Failure;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.CollectionView.Found;
import io.kringle.replication.service.ServiceContext;
import io.kringle.tasks.messages.TaskItem.DeadMarker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Counts the dead (permanently failed) tasks of a queue partition, and enforces their quota. The
 * quota stops only new tasks, so a whole backlog may die beyond it. A new leader therefore counts a
 * page at a time, and keeps no task in memory.
 *
 * <p>Invariant: {@link #count} is the number of markers before {@link #uncounted}.
 */
final class DeadTasks {
  static final int PAGE_SIZE = 4_096;

  private final ServiceContext context;
  private final int quota;
  private long count;

  /** The key from which markers are not counted yet; empty if all are. */
  private Optional<String> uncounted = Optional.of(PartitionKeys.DEAD);

  /** Counts the first page, which must be in memory, and the others in later steps. */
  DeadTasks(ServiceContext context, int quota) {
    this.context = context;
    this.quota = quota;
    countPage(PartitionKeys.DEAD);
  }

  /** Returns a page of markers in key order. Only the last page is short. */
  static List<Found<DeadMarker>> page(CollectionView items, String from) {
    return items.stream(DeadMarker.class, PartitionKeys.DEAD, from, Integer.MAX_VALUE)
        .limit(PAGE_SIZE)
        .toList();
  }

  /** Returns where the page after this one starts; empty if it is the last. */
  static Optional<String> after(List<Found<DeadMarker>> page) {
    return page.size() < PAGE_SIZE ? Optional.empty() : Optional.of(page.getLast().key() + "0");
  }

  private void countPage(String from) {
    List<Found<DeadMarker>> page = page(context.items(), from);
    count += page.size();
    uncounted = after(page);
    uncounted.ifPresent(next ->
        context.after(
            Duration.ZERO,
            () -> context.whenLoaded(() -> page(context.items(), next), () -> countPage(next))));
  }

  /** Returns the number of dead tasks, or a lower bound unless they are all counted. */
  long count() {
    return count;
  }

  boolean isCounted() {
    return uncounted.isEmpty();
  }

  boolean isEmpty() {
    return count == 0 && isCounted();
  }

  /** Notes an accepted change that adds a dead task (1), or removes one (-1). */
  void changed(String id, int change) {
    if (uncounted.filter(from -> from.compareTo(PartitionKeys.DEAD + id) <= 0).isEmpty()) {
      count += change;
    }
  }

  /** Returns why the partition takes no new task; empty if it does. */
  Optional<Failure> refusal() {
    return count < quota
        ? Optional.empty()
        : Optional.of(
            Failure.of(
                Failure.Kind.OVERLOADED,
                "the queue has reached its quota of "
                    + quota
                    + " dead tasks (kringle.tasks.max-dead); retry or remove them"));
  }
}
