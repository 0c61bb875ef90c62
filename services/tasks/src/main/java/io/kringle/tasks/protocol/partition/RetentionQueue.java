package io.kringle.tasks.protocol.partition;

import static java.util.stream.Collectors.toCollection;

import io.kringle.TaskState;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.service.CollectionView;
import io.kringle.tasks.TasksConfig;
import io.kringle.tasks.messages.TaskItem;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/**
 * Keeps the latest {@code tasks.max-retained} outcomes of a queue partition, which can be listed,
 * for {@code tasks.retention}. One that a newer one displaces before its {@linkplain #promisedUntil
 * time} moves to {@link PartitionState#oldOutcomes}. Outcomes are evicted as part of other changes.
 * A dead task has no outcome, and is never evicted.
 */
final class RetentionQueue {
  private static final int ENTRY_BYTES = 512;
  private static final int KEPT_ENTRIES = 64;

  /** Seven days of plain successes would fill the disks of a busy queue. */
  private static final Duration PLAIN_SUCCESS_RETENTION = Duration.ofHours(1);

  private final CollectionView items;
  private final ItemLoader loader;
  private final TasksConfig config;

  /** An isolated queue has no outside callers, which could ask for an outcome or repeat a key. */
  private final boolean isIsolated;

  /** The oldest of the stored entries, or all of them, oldest first. */
  private Deque<Entry> entries = new ArrayDeque<>();

  /** The number of stored entries. */
  private int size;

  record Entry(String id, TaskItem.TaskOutcome outcome) {
    String key() {
      return PartitionKeys.OUTCOME + id;
    }
  }

  RetentionQueue(PartitionState partition) {
    items = partition.items;
    config = partition.config;
    isIsolated = partition.isIsolated();
    loader = partition.context.newLoader();
    load();
  }

  /** Returns the time until which an outcome stays, however many follow it. */
  static long promisedUntil(TaskItem.TaskOutcome outcome, TasksConfig config) {
    long millis = config.retention().toMillis();
    boolean isPlainSuccess = outcome.state() == TaskState.DONE && !outcome.hasOutput();
    return outcome.at()
        + (isPlainSuccess ? Math.min(millis, PLAIN_SUCCESS_RETENTION.toMillis()) : millis);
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
        .map(found -> new Entry(found.key().substring(1), found.item()))
        .sorted(Comparator.comparingLong(entry -> entry.outcome().at()))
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
   * up those in memory, are left to a later batch. So are those that do not fit.
   */
  void evict(CollectionView.WriteBatch draft, int added, long now) {
    int excess = size + added - config.maxRetained();
    if (lacksEntries(excess) && loader.isLoaded(this::prefetchAll, () -> {})) {
      load();
    }
    for (Entry oldest : entries) {
      TaskItem.TaskOutcome outcome = oldest.outcome();
      boolean isOld = now - outcome.at() > config.retention().toMillis();
      if ((excess-- <= 0 && !isOld) || !draft.hasCapacity()) {
        return;
      }
      draft.remove(oldest.key());
      if (!isIsolated && promisedUntil(outcome, config) >= now) {
        draft.put(PartitionKeys.OLD_OUTCOME + oldest.id(), outcome);
      } else if (outcome.hasOutput()) {
        draft.remove(PartitionKeys.OUTPUT + oldest.id());
      }
      outcome.unique().ifPresent(key -> release(draft, key, outcome.at(), now));
    }
  }

  /** Whether a full batch has left too many entries. */
  boolean hasExcess() {
    return size > config.maxRetained();
  }

  /** A busy queue evicts an outcome within seconds, but its key must last for the retention. */
  private void release(CollectionView.WriteBatch draft, String unique, long finished, long now) {
    long expires = finished + config.retention().toMillis();
    if (isIsolated || expires <= now) {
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
