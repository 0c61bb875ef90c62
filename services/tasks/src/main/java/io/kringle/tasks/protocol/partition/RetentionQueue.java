package io.kringle.tasks.protocol.partition;

import static java.util.stream.Collectors.toCollection;

import io.kringle.common.Deduplication;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.service.CollectionView;
import io.kringle.tasks.TasksConfig;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.protocol.support.Partitions;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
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

  /**
   * The retention time of a finished task's unique key. Isolated queues have no outside producers.
   */
  private final long keyMillis;

  /** The oldest of the stored entries, or all of them, oldest first. */
  private Deque<Entry> entries = new ArrayDeque<>();

  /** The number of stored entries. */
  private int size;

  /** The item that records a finished task, an item that is removed with it, and its unique key. */
  record Entry(String key, long at, Optional<String> dependent, Optional<String> unique) {
    static Entry ofOutcome(String id, TaskItem.TaskOutcome outcome) {
      Optional<String> output =
          outcome.hasOutput() ? Optional.of(PartitionKeys.OUTPUT + id) : Optional.empty();
      return new Entry(PartitionKeys.OUTCOME + id, outcome.at(), output, outcome.unique());
    }

    static Entry ofDead(String id, TaskItem.DeadMarker marker) {
      return new Entry(
          PartitionKeys.DEAD + id,
          marker.at(),
          Optional.of(PartitionKeys.DEAD_TASK + id),
          Optional.empty());
    }
  }

  /** Loads all items with a key prefix; {@code entry} receives each with its task's id. */
  <T extends TaskItem> RetentionQueue(
      PartitionState partition, Class<T> type, String prefix, BiFunction<String, T, Entry> entry) {
    CollectionView items = partition.items;
    config = partition.config;
    boolean isIsolated = !CollectionKind.of(partition.context.id()).equals(Partitions.KIND);
    keyMillis =
        isIsolated
            ? 0
            : Math.min(Deduplication.MIN_WINDOW.toMillis(), config.retention().toMillis());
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
      oldest.dependent().ifPresent(draft::remove);
      oldest.unique().ifPresent(key -> release(draft, key, oldest.at(), now));
    }
  }

  /** A busy queue evicts an outcome within seconds, while its producer may still be retrying. */
  private void release(CollectionView.WriteBatch draft, String unique, long finished, long now) {
    long expires = finished + keyMillis;
    if (expires <= now) {
      draft.remove(unique);
    } else {
      draft.put(PartitionKeys.EXPIRING + unique, new TaskItem.KeyExpiry(expires));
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
