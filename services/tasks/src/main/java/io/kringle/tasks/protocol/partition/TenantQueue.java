package io.kringle.tasks.protocol.partition;

import io.kringle.replication.service.CollectionView;
import io.kringle.tasks.messages.TaskItem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * The waiting tasks of one priority and tenant, ordered by due time. Only the head is in memory: a
 * partition's queues share {@value #MAX_TASKS} tasks and {@value #MAX_BYTES} bytes of tasks, but
 * each holds at least one {@link TaskRef}.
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

  private final TreeMap<String, TaskRef> next = new TreeMap<>();

  final String name;
  private final Source source;

  /** Receives each change of the heap that the tasks in memory take. */
  private final LongConsumer resized;

  /** The position from which tasks are not in memory; empty if all are. */
  private Optional<String> beyond;

  private long bytes;

  /** Provides the stored tasks. */
  interface Source {
    List<CollectionView.Found<TaskItem.OpenTask>> read(String from, int max);

    /** Returns whether {@link #read} need not wait for the disk. If not, loads the tasks. */
    boolean isLoaded(String from, int max);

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
  TenantQueue(String name, Optional<String> first, Source source, LongConsumer resized) {
    this.resized = resized;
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
        beyond = Optional.of(next.lastKey());
        remove(next.lastKey());
      }
    }
  }

  private void put(String position, TaskItem.OpenTask task) {
    remove(position);
    TaskRef added = TaskRef.of(task);
    next.put(position, added);
    bytes += added.bytes();
    resized.accept(added.heapBytes());
  }

  void remove(String position) {
    TaskRef removed = next.remove(position);
    if (removed != null) {
      bytes -= removed.bytes();
      resized.accept(-removed.heapBytes());
    }
  }

  /** Drops the tasks from memory; they are read again when they are due. */
  void dropCache() {
    beyond = from();
    List.copyOf(next.keySet()).forEach(this::remove);
  }

  /** Returns a lower bound on the first position, without reading; empty if there is no task. */
  Optional<String> from() {
    return next.isEmpty() ? beyond : Optional.of(next.firstKey());
  }

  /**
   * Reads the first tasks if necessary, unless they are still on disk, and returns {@link #from}.
   */
  Optional<String> first() {
    int few = Math.max(1, MAX_TASKS / source.queueCount() / PART);
    long maxBytes = Math.max(1, MAX_BYTES / source.queueCount());
    int batch = Math.min(few, READ_BATCH);
    while (next.size() < few
        && bytes < maxBytes
        && beyond.isPresent()
        && source.isLoaded(beyond.get(), batch)) {
      read(beyond.get(), batch);
    }
    return from();
  }

  /** Makes {@link #from} exact. Returns false if that has to wait for the disk. */
  boolean findFirst() {
    if (next.isEmpty()) {
      first();
    }
    return !next.isEmpty() || beyond.isEmpty();
  }

  /** Returns whether {@link #poll} need not wait for the disk, after a call of {@link #first}. */
  boolean isFirstLoaded() {
    return !next.isEmpty()
        && (next.firstEntry().getValue().copy().isPresent() || source.isLoaded(next.firstKey(), 1));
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
      beyond = Optional.of(more.getLast().key() + "0");
    }
  }

  /** Removes the first task. Returns empty if it cannot be read, which ends the term. */
  Optional<CollectionView.Found<TaskItem.OpenTask>> poll() {
    Map.Entry<String, TaskRef> first = next.firstEntry();
    String position = first.getKey();
    remove(position);
    return first
        .getValue()
        .copy()
        .map(task -> new CollectionView.Found<>(position, task))
        .or(() ->
            source.read(position, 1).stream()
                .filter(found -> found.key().equals(position))
                .findFirst());
  }

  boolean contains(String position) {
    return next.containsKey(position);
  }
}
