package io.kringle.tasks.protocol.partition;

import io.kringle.common.Alarm;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.service.CollectionView.Found;
import io.kringle.tasks.messages.TaskItem.OpenTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Expires the tasks of a queue partition that have not started in time, whether or not it has
 * workers. Tasks are not stored by deadline, so it scans the ranges that a {@link DeadlineIndex}
 * names, a page at a time. A new leader knows no deadline, and scans all open tasks once.
 *
 * <p>Invariant: the index covers each waiting task that can expire.
 */
final class TaskExpiry {
  private static final int PAGE_SIZE = 512;
  private static final int PAGE_BYTES = 512 * 1024;

  /** Follows a page without a late task, so that a long scan leaves the node to other work. */
  private static final Duration PAUSE = Duration.ofMillis(20);

  /** Tasks that expire within this time of each other share a scan and a change. */
  private static final long GRANULARITY_MILLIS = 100;

  /** The longest sleep while a deadline waits, after which a jump of the time of day is noticed. */
  private static final long MAX_SLEEP_MILLIS = 10_000;

  private static final long CLOCK_JUMP_MILLIS = 1_000;

  /** Sorts after the keys of all tasks and followers. */
  private static final String END = PartitionKeys.FOLLOWER + "~";

  private final PartitionState partition;
  private final TaskCompleter completer;
  private final DeadlineIndex index = new DeadlineIndex();
  private final ItemLoader loader;
  private final Alarm alarm;

  /** Whether the fair queue may still take an expired task for the oldest. */
  private boolean isQueueStale;

  /**
   * Whether the next step is due after a commit and a pause, so that the alarm must not run one.
   */
  private boolean isBetweenPages;

  /** The time of day less the partition's time, at the last step. */
  private long clockOffset;

  /** The tasks from a key on, and the key at which the next page starts. */
  private record Page(List<Found<OpenTask>> tasks, String end) {}

  TaskExpiry(PartitionState partition, TaskCompleter completer) {
    this.partition = partition;
    this.completer = completer;
    this.loader = partition.context.newLoader();
    this.alarm = new Alarm(partition.context, this::step);
  }

  /** Looks for the deadlines of the tasks that earlier leaders have stored. */
  void begin() {
    clockOffset = partition.wallClock() - partition.now();
    if (partition.metadata().open() > 0) {
      index.add(PartitionKeys.TASK, END, partition.now());
      wakeIn(0);
    }
  }

  /** Notes a waiting task under its item key. It does no harm if the task is never stored. */
  void watch(String key, OpenTask task) {
    untilExpiry(key, task)
        .ifPresent(millis -> {
          index.add(key, partition.now() + Math.max(0, millis));
          wakeIn(millis);
        });
  }

  private Optional<Long> untilExpiry(String key, OpenTask task) {
    String position = key.startsWith(PartitionKeys.TASK) ? key.substring(1) : task.id();
    return partition
        .untilExpiry(position, task)
        .map(millis ->
            PartitionKeys.isByDate(position) && !partition.isWallClockChecked()
                ? Math.min(millis, PartitionState.CLOCK_CHECK_MILLIS)
                : millis);
  }

  private void wakeIn(long millis) {
    alarm.within(Duration.ofMillis(Math.clamp(millis, GRANULARITY_MILLIS, MAX_SLEEP_MILLIS)));
  }

  private void step() {
    if (isBetweenPages || partition.isDeleting()) {
      return;
    }
    long now = partition.now();
    long offset = partition.wallClock() - now;
    if (partition.metadata().open() == 0) {
      // Avoids a scan across the deleted rows of tasks that have started in time.
      index.clear();
    } else if (offset - clockOffset > CLOCK_JUMP_MILLIS) {
      index.advanceTo(now);
    }
    clockOffset = offset;
    Optional<DeadlineIndex.Range> next = index.next();
    if (next.isPresent() && next.get().deadline() <= now) {
      if (loader.isLoaded(() -> prefetch(next.get()), this::step)) {
        scan(next.get());
      }
      return;
    }
    next.ifPresent(range -> wakeIn(range.deadline() - now));
    isQueueStale = isQueueStale && !partition.fairQueue.refresh();
    if (isQueueStale) {
      wakeIn(0);
    }
  }

  private Page page(String from) {
    boolean isOfFollowers = from.compareTo(PartitionKeys.FOLLOWER) >= 0;
    String prefix = isOfFollowers ? PartitionKeys.FOLLOWER : PartitionKeys.TASK;
    Iterator<Found<OpenTask>> stored =
        partition.items.stream(OpenTask.class, prefix, from, Integer.MAX_VALUE).iterator();
    List<Found<OpenTask>> tasks = new ArrayList<>();
    long bytes = 0;
    while (stored.hasNext()) {
      tasks.add(stored.next());
      bytes += tasks.getLast().item().bytes();
      if (tasks.size() == PAGE_SIZE || bytes >= PAGE_BYTES) {
        return new Page(tasks, tasks.getLast().key() + "0");
      }
    }
    return new Page(tasks, isOfFollowers ? END + "0" : PartitionKeys.FOLLOWER);
  }

  private void prefetch(DeadlineIndex.Range range) {
    List<Found<OpenTask>> mayBeLate =
        page(range.first()).tasks().stream().filter(found -> found.item().expires() != 0).toList();
    mayBeLate.stream()
        .filter(found -> found.key().startsWith(PartitionKeys.TASK))
        .forEach(found -> partition.lanes.prefetch(found.item()));
    if (!mayBeLate.isEmpty()) {
      completer.prefetchRetention(mayBeLate.size());
    }
  }

  private void scan(DeadlineIndex.Range range) {
    Page page = page(range.first());
    long now = partition.now();
    List<Found<OpenTask>> late = new ArrayList<>();
    List<Found<OpenTask>> pending = new ArrayList<>();
    long soonest = Long.MAX_VALUE;
    for (Found<OpenTask> found : page.tasks()) {
      Optional<Long> left = untilExpiry(found.key(), found.item());
      if (left.isEmpty() || partition.attempts.containsKey(found.item().id())) {
        continue;
      }
      if (left.get() <= 0) {
        late.add(found);
      } else {
        pending.add(found);
        soonest = Math.min(soonest, left.get());
      }
    }
    // Before the change, which may promote a follower to a key within this page.
    index.scanned(range, page.end(), now);
    if (!pending.isEmpty()) {
      index.add(
          pending.getFirst().key(),
          pending.getLast().key(),
          now + Math.max(GRANULARITY_MILLIS, soonest));
      pending.forEach(this::keepWaiting);
    }
    remove(late, now);
    isBetweenPages = true;
    int read = page.tasks().size();
    Duration pause = PAUSE.multipliedBy(read - late.size()).dividedBy(Math.max(1, read));
    partition.items.whenCommitted(() -> partition.context.after(pause, this::resume));
  }

  private void resume() {
    isBetweenPages = false;
    step();
  }

  /** The dispatcher may have passed over a task as late, before the time of day went back. */
  private void keepWaiting(Found<OpenTask> task) {
    String position = task.key().substring(1);
    if (task.key().startsWith(PartitionKeys.TASK) && PartitionKeys.isByDate(position)) {
      partition.fairQueue.add(position, task.item());
    }
  }

  private void remove(List<Found<OpenTask>> late, long now) {
    if (late.isEmpty()) {
      return;
    }
    if (!completer.expireStored(late)) {
      index.add(late.getFirst().key(), late.getLast().key(), now + GRANULARITY_MILLIS);
    }
    isQueueStale = true;
  }

  long heapBytes() {
    return index.heapBytes();
  }
}
