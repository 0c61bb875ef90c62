package io.kringle.tasks.internal.partition;

import io.kringle.replication.collection.CollectionView;
import io.kringle.tasks.messages.TaskItem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Waiting tasks of one priority and tenant, in the order in which they are due. Only the next ones
 * are in memory: all queueCount of a partition share {@value #MAX_TASKS} tasks and {@value
 * #MAX_BYTES} bytes of bodies, but each has one task at least.
 *
 * <p>Invariant: each waiting task before {@link #beyond} is here; those from there on are on the
 * collection.
 */
final class TenantQueue {
  static final int MAX_TASKS = 4_096;
  static final int MAX_BYTES = 4 << 20;

  /** With fewer than this part of its share in memory, a line reads more. */
  private static final int PART = 8;

  /** Bounds the memory that one read of the largest tasks takes. */
  private static final int READ_BATCH = 32;

  private final TreeMap<String, TaskItem.OpenTask> next = new TreeMap<>();

  final String name;
  private final Source source;

  /** Tasks from this position on are not in memory; empty: all are. */
  private Optional<String> beyond;

  private long bytes;

  /** Where the tasks are that are not in memory. */
  interface Source {
    /** Tasks of the line that has this position, from there on; so many if there are. */
    List<CollectionView.Found<TaskItem.OpenTask>> read(String from, int max);

    /** Whether the task at a position is being run: then it lies there, and does not wait. */
    boolean isClaimed(String position);

    /** In how many milliseconds the task at a position is due; less than 0 if it was before. */
    long untilDue(String position);

    /** How many queueCount there are. */
    int queueCount();
  }

  /**
   * A line of which nothing is in memory.
   *
   * @param name what the positions of its tasks begin with
   * @param first the position from which on there may be tasks; empty: there is none
   */
  TenantQueue(String name, Optional<String> first, Source source) {
    this.name = name;
    this.beyond = first;
    this.source = source;
  }

  /** A task waits that is on the collection, or on its way there. */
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

  /** A task waits no more. */
  void remove(String position) {
    TaskItem.OpenTask removed = next.remove(position);
    bytes -= removed == null ? 0 : size(removed);
  }

  /** Before this position there is no task. Reads nothing; empty if there is none at all. */
  Optional<String> from() {
    return next.isEmpty() ? beyond : Optional.of(next.firstKey());
  }

  /** The position of the first task; empty if there is none. */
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

  /** Takes the first task out. */
  CollectionView.Found<TaskItem.OpenTask> poll() {
    Map.Entry<String, TaskItem.OpenTask> first = next.pollFirstEntry();
    bytes -= size(first.getValue());
    return new CollectionView.Found<>(first.getKey(), first.getValue());
  }
}
