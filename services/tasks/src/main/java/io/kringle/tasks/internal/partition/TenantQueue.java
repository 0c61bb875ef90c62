package io.kringle.tasks.internal.partition;

import io.kringle.replication.collection.CollectionView;
import io.kringle.tasks.messages.TaskItem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The waiting tasks of one priority and tenant, ordered by due time. Only the head is in memory: a
 * partition's queues share {@value #MAX_TASKS} tasks and {@value #MAX_BYTES} bytes of bodies, but
 * each holds at least one task.
 *
 * <p>Invariant: every waiting task before {@link #beyond} is in memory; the rest are only stored.
 */
final class TenantQueue {
  static final int MAX_TASKS = 4_096;
  static final int MAX_BYTES = 4 << 20;

  /** A queue reads more when it holds less than this fraction of its share. */
  private static final int PART = 8;

  /** Bounds the memory that one read of the largest tasks takes. */
  private static final int READ_BATCH = 32;

  private final TreeMap<String, TaskItem.OpenTask> next = new TreeMap<>();

  final String name;
  private final Source source;

  /** The position from which tasks are not in memory; empty if all are. */
  private Optional<String> beyond;

  private long bytes;

  /** Provides the stored tasks. */
  interface Source {
    List<CollectionView.Found<TaskItem.OpenTask>> read(String from, int max);

    /** Returns whether the task at a position is running, and so stored but not waiting. */
    boolean isClaimed(String position);

    /** Returns the milliseconds until the task at a position is due; negative if overdue. */
    long untilDue(String position);

    int queueCount();
  }

  /**
   * Creates a queue with nothing in memory.
   *
   * @param name the common prefix of its positions
   * @param first a lower bound on the positions of its stored tasks; empty if there are none
   */
  TenantQueue(String name, Optional<String> first, Source source) {
    this.name = name;
    this.beyond = first;
    this.source = source;
  }

  /** Adds a waiting task that is stored or proposed. */
  void add(String position, TaskItem.OpenTask task) {
    if (beyond.filter(first -> first.compareTo(position) <= 0).isEmpty()) {
      put(position, task);
      int queueCount = source.queueCount();
      while (next.size() > 1
          && (next.size() > MAX_TASKS / queueCount || bytes > MAX_BYTES / queueCount)) {
        Map.Entry<String, TaskItem.OpenTask> last = next.pollLastEntry();
        bytes -= size(last.getValue());
        beyond = Optional.of(last.getKey());
      }
    }
  }

  private void put(String position, TaskItem.OpenTask task) {
    TaskItem.OpenTask before = next.put(position, task);
    bytes += size(task) - (before == null ? 0 : size(before));
  }

  private static long size(TaskItem.OpenTask task) {
    return task.task().body().size();
  }

  void remove(String position) {
    TaskItem.OpenTask removed = next.remove(position);
    bytes -= removed == null ? 0 : size(removed);
  }

  /** Returns a lower bound on the first position, without reading; empty if there is no task. */
  Optional<String> from() {
    return next.isEmpty() ? beyond : Optional.of(next.firstKey());
  }

  /** Returns the position of the first task, reading it if necessary. */
  Optional<String> first() {
    int few = Math.max(1, MAX_TASKS / source.queueCount() / PART);
    long maxBytes = Math.max(1, MAX_BYTES / source.queueCount());
    while (next.size() < few && bytes < maxBytes && beyond.isPresent()) {
      read(beyond.get(), Math.min(few, READ_BATCH));
    }
    return next.isEmpty() ? Optional.empty() : Optional.of(next.firstKey());
  }

  private void read(String from, int few) {
    List<CollectionView.Found<TaskItem.OpenTask>> more = source.read(from, few);
    beyond = Optional.empty();
    for (CollectionView.Found<TaskItem.OpenTask> each : more) {
      if (!source.isClaimed(each.key())) {
        put(each.key(), each.item());
      }
    }
    if (more.size() >= few) {
      // The smallest key that may follow the last one.
      beyond = Optional.of(more.get(more.size() - 1).key() + "0");
    }
  }

  CollectionView.Found<TaskItem.OpenTask> poll() {
    Map.Entry<String, TaskItem.OpenTask> first = next.pollFirstEntry();
    bytes -= size(first.getValue());
    return new CollectionView.Found<>(first.getKey(), first.getValue());
  }

  boolean contains(String position) {
    return next.containsKey(position);
  }
}
