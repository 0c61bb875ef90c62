package io.kringle.tasks.internal.shard;

import io.kringle.replication.collection.CollectionView;
import io.kringle.tasks.messages.TaskItem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Waiting tasks of one priority and tenant, in the order in which they are due. Only the next ones
 * are in memory: all lines of a shard share {@value #MAX_SIZE} tasks and {@value #MAX_BYTES} bytes
 * of bodies, but each has one task at least.
 *
 * <p>Invariant: each waiting task before {@link #beyond} is here; those from there on are on the
 * collection.
 */
final class TenantQueue {
  static final int MAX_SIZE = 4_096;
  static final int MAX_BYTES = 4 << 20;

  /** With fewer than this part of its share in memory, a line reads more. */
  private static final int PART = 8;

  /** Bounds the memory that one read of the largest tasks takes. */
  private static final int READ_BATCH = 32;

  private final TreeMap<String, TaskItem.Waiting> next = new TreeMap<>();

  final String name;
  private final Source source;

  /** Tasks from this place on are not in memory; empty: all are. */
  private Optional<String> beyond;

  private long bytes;

  /** Where the tasks are that are not in memory. */
  interface Source {
    /** Tasks of the line that has this place, from there on; so many if there are. */
    List<CollectionView.Found<TaskItem.Waiting>> read(String from, int max);

    /** Whether the task at a place is being run: then it lies there, and does not wait. */
    boolean isClaimed(String place);

    /** In how many milliseconds the task at a place is due; less than 0 if it was before. */
    long untilDue(String place);

    /** How many lines there are. */
    int lines();
  }

  /**
   * A line of which nothing is in memory.
   *
   * @param name what the places of its tasks begin with
   * @param first the place from which on there may be tasks; empty: there is none
   */
  TenantQueue(String name, Optional<String> first, Source source) {
    this.name = name;
    this.beyond = first;
    this.source = source;
  }

  /** A task waits that is on the collection, or on its way there. */
  void add(String place, TaskItem.Waiting task) {
    if (beyond.filter(first -> first.compareTo(place) <= 0).isEmpty()) {
      put(place, task);
      int lines = source.lines();
      while (next.size() > 1 && (next.size() > MAX_SIZE / lines || bytes > MAX_BYTES / lines)) {
        Map.Entry<String, TaskItem.Waiting> last = next.pollLastEntry();
        bytes -= size(last.getValue());
        beyond = Optional.of(last.getKey());
      }
    }
  }

  private void put(String place, TaskItem.Waiting task) {
    TaskItem.Waiting before = next.put(place, task);
    bytes += size(task) - (before == null ? 0 : size(before));
  }

  private static long size(TaskItem.Waiting task) {
    return task.task().body().size();
  }

  /** A task waits no more. */
  void remove(String place) {
    TaskItem.Waiting removed = next.remove(place);
    bytes -= removed == null ? 0 : size(removed);
  }

  /** Before this place there is no task. Reads nothing; empty if there is none at all. */
  Optional<String> from() {
    return next.isEmpty() ? beyond : Optional.of(next.firstKey());
  }

  /** The place of the first task; empty if there is none. */
  Optional<String> first() {
    int few = Math.max(1, MAX_SIZE / source.lines() / PART);
    long maxBytes = Math.max(1, MAX_BYTES / source.lines());
    while (next.size() < few && bytes < maxBytes && beyond.isPresent()) {
      read(beyond.get(), Math.min(few, READ_BATCH));
    }
    return next.isEmpty() ? Optional.empty() : Optional.of(next.firstKey());
  }

  private void read(String from, int few) {
    List<CollectionView.Found<TaskItem.Waiting>> more = source.read(from, few);
    beyond = Optional.empty();
    for (CollectionView.Found<TaskItem.Waiting> each : more) {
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
  CollectionView.Found<TaskItem.Waiting> poll() {
    Map.Entry<String, TaskItem.Waiting> first = next.pollFirstEntry();
    bytes -= size(first.getValue());
    return new CollectionView.Found<>(first.getKey(), first.getValue());
  }
}
