package io.kringle.tasks.protocol.partition;

import static java.util.stream.Collectors.toCollection;

import io.kringle.replication.ItemLoader;
import io.kringle.replication.service.CollectionView;
import io.kringle.tasks.TasksConfig;
import io.kringle.tasks.messages.TaskItem;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Evicts the finished or permanently failed tasks of a queue partition when they are too old or too
 * many. An instance holds either outcomes or dead tasks, limited by {@code tasks.retention} and
 * {@code tasks.max-retained}. Evicted tasks are removed as part of later changes.
 */
final class RetentionQueue {
  private static final int ENTRY_BYTES = 256;
  private static final int KEPT_ENTRIES = 64;

  private final Supplier<Stream<Entry>> stored;
  private final Runnable dryRun;
  private final ItemLoader loader;
  private final TasksConfig config;

  /** The oldest of the stored entries, or all of them, oldest first. */
  private Deque<Entry> entries = new ArrayDeque<>();

  /** The number of stored entries. */
  private int size;

  /** The item that records a finished task, and the items that are removed with it. */
  record Entry(String key, long at, List<String> dependents) {
    static Entry ofOutcome(String id, TaskItem.TaskOutcome outcome) {
      List<String> dependents = new ArrayList<>(outcome.unique().stream().toList());
      if (outcome.hasOutput()) {
        dependents.add(PartitionKeys.OUTPUT + id);
      }
      return new Entry(PartitionKeys.OUTCOME + id, outcome.at(), List.copyOf(dependents));
    }

    static Entry ofDead(String id, TaskItem.DeadMarker marker) {
      return new Entry(PartitionKeys.DEAD + id, marker.at(), List.of(PartitionKeys.DEAD_TASK + id));
    }
  }

  /** Loads all items with a key prefix; {@code entry} receives each with its task's id. */
  <T extends TaskItem> RetentionQueue(
      PartitionState partition, Class<T> type, String prefix, BiFunction<String, T, Entry> entry) {
    CollectionView items = partition.items;
    config = partition.config;
    loader = partition.context.newLoader();
    stored =
        () ->
            items
                .all(type, prefix)
                .map(found -> entry.apply(found.key().substring(1), found.item()));
    dryRun = () -> items.prefetchAll(prefix);
    load();
  }

  /** Makes the dry run of {@link #evict}. */
  void prefetch(int added) {
    if (lacksEntries(size + added - config.maxRetained())) {
      dryRun.run();
    }
  }

  private boolean lacksEntries(int excess) {
    return entries.size() < Math.min(size, Math.max(1, excess));
  }

  private void load() {
    entries.clear();
    stored.get().sorted(Comparator.comparingLong(Entry::at)).forEach(entries::add);
    size = entries.size();
  }

  int size() {
    return size;
  }

  long heapBytes() {
    return (long) ENTRY_BYTES * Math.min(entries.size(), KEPT_ENTRIES);
  }

  long cachedBytes() {
    return (long) ENTRY_BYTES * entries.size() - heapBytes();
  }

  /** Keeps only the oldest entries, so that the others need not be read for the next evictions. */
  void dropCache() {
    entries = entries.stream().limit(KEPT_ENTRIES).collect(toCollection(ArrayDeque::new));
  }

  /** Makes the dry run of {@link #idsUntil}. */
  void prefetchIds() {
    if (entries.size() < size) {
      dryRun.run();
    }
  }

  /** Returns the ids of the tasks that finished at or before a time, oldest first. */
  List<String> idsUntil(long time) {
    if (entries.size() < size) {
      load();
    }
    return entries.stream()
        .filter(entry -> entry.at() <= time)
        .map(entry -> entry.key().substring(1))
        .toList();
  }

  /**
   * Adds to a batch the removal of the entries that are too old, or in the way of new ones. Entries
   * that are on disk despite {@link #prefetch}, because an earlier batch of the same step has used
   * up those in memory, are left to a later batch.
   */
  void evict(CollectionView.WriteBatch draft, int added, long now) {
    int excess = size + added - config.maxRetained();
    if (lacksEntries(excess) && loader.isLoaded(dryRun, () -> {})) {
      load();
    }
    for (Entry oldest : entries) {
      boolean isOld = now - oldest.at() > config.retention().toMillis();
      if (excess-- <= 0 && !(isOld && draft.hasCapacity())) {
        return;
      }
      draft.remove(oldest.key());
      oldest.dependents().forEach(draft::remove);
    }
  }

  void removeAll(Set<String> keys) {
    if (!keys.isEmpty()) {
      entries.removeIf(entry -> keys.contains(entry.key()));
      size -= keys.size();
    }
  }

  /** Applies the evictions and additions of a batch that the leader has accepted. */
  void apply(CollectionView.WriteBatch draft, List<Entry> added) {
    while (!entries.isEmpty() && draft.removes(entries.getFirst().key())) {
      entries.removeFirst();
      size--;
    }
    if (entries.size() == size) {
      entries.addAll(added);
    }
    size += added.size();
  }
}
