package io.kringle.tasks.protocol.partition;

import static java.util.stream.Collectors.toCollection;

import io.kringle.replication.ItemLoader;
import io.kringle.replication.service.CollectionView;
import io.kringle.tasks.TasksConfig;
import io.kringle.tasks.messages.TaskItem;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Evicts the outcomes of a queue partition when they are too old or too many, by {@code
 * tasks.retention} and {@code tasks.max-retained}. They are removed as part of other changes. A
 * dead task has no outcome, and is never evicted.
 */
final class RetentionQueue {
  private static final int ENTRY_BYTES = 256;
  private static final int KEPT_ENTRIES = 64;

  private final CollectionView items;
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
  }

  RetentionQueue(PartitionState partition) {
    items = partition.items;
    config = partition.config;
    keyMillis = partition.isIsolated() ? 0 : config.retention().toMillis();
    loader = partition.context.newLoader();
    load();
  }

  /** Makes the dry run of {@link #evict}. */
  void prefetch(int added) {
    if (lacksEntries(size + added - config.maxRetained())) {
      prefetchAll();
    }
  }

  private void prefetchAll() {
    items.prefetchAll(PartitionKeys.OUTCOME);
  }

  private boolean lacksEntries(int excess) {
    return entries.size() < Math.min(size, Math.max(1, excess));
  }

  private void load() {
    entries.clear();
    items
        .all(TaskItem.TaskOutcome.class, PartitionKeys.OUTCOME)
        .map(found -> Entry.ofOutcome(found.key().substring(1), found.item()))
        .sorted(Comparator.comparingLong(Entry::at))
        .forEach(entries::add);
    size = entries.size();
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

  /**
   * Adds to a batch the removal of the entries that are too old, or in the way of new ones. Entries
   * that are on disk despite {@link #prefetch}, because an earlier batch of the same step has used
   * up those in memory, are left to a later batch.
   */
  void evict(CollectionView.WriteBatch draft, int added, long now) {
    int excess = size + added - config.maxRetained();
    if (lacksEntries(excess) && loader.isLoaded(this::prefetchAll, () -> {})) {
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

  /** A busy queue evicts an outcome within seconds, but its key must last for the retention. */
  private void release(CollectionView.WriteBatch draft, String unique, long finished, long now) {
    long expires = finished + keyMillis;
    if (expires <= now) {
      draft.remove(unique);
    } else {
      draft.put(PartitionKeys.EXPIRING + unique, new TaskItem.KeyExpiry(expires));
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
