package io.kringle.tasks.protocol.partition;

import io.kringle.replication.service.CollectionView;
import io.kringle.tasks.messages.QueueItem;
import io.kringle.tasks.messages.TaskItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides how many tasks may start under a queue partition's concurrency and rate limits. The rate
 * limit is a sliding window over a log of starts. The log is written in the same change as the
 * claims, so a new leader continues from it.
 *
 * <p>The log has about {@value #BUCKETS} entries at most. Each entry counts until one period after
 * its last start, so no window ever exceeds the rate, and a start is late by at most 1/{@value
 * #BUCKETS} of the period.
 */
final class DispatchLimiter {
  private static final int BUCKETS = 64;

  private final PartitionState partition;
  private final long now;
  private final int maxRunning;
  private final int maxStarts;
  private final long period;
  private final QueueItem.StartLog stored;
  private final List<QueueItem.Starts> log;

  DispatchLimiter(PartitionState partition) {
    Optional<QueueItem.Limits> limits = partition.metadata().limits();
    this.partition = partition;
    this.now = partition.now();
    this.maxRunning = limits.map(QueueItem.Limits::maxRunning).orElse(Integer.MAX_VALUE);
    this.maxStarts = limits.map(QueueItem.Limits::maxStarts).orElse(Integer.MAX_VALUE);
    this.period = limits.map(QueueItem.Limits::periodMillis).orElse(0L);
    this.stored =
        hasRate()
            ? partition
                .items
                .find(QueueItem.StartLog.class, PartitionKeys.START_LOG)
                .orElse(QueueItem.StartLog.EMPTY)
            : QueueItem.StartLog.EMPTY;
    this.log = new ArrayList<>(stored.entries());
    log.removeIf(entry -> entry.last() + period < now);
  }

  private boolean hasRate() {
    return maxStarts != Integer.MAX_VALUE;
  }

  int available() {
    if (!partition.hasMemoryForAttempts()) {
      return 0;
    }
    int started = log.stream().mapToInt(QueueItem.Starts::count).sum();
    return Math.max(0, Math.min(maxRunning - partition.attempts.size(), maxStarts - started));
  }

  /** Returns the milliseconds until the oldest start leaves the window; empty if there is none. */
  Optional<Long> untilRefill() {
    return log.stream().findFirst().map(entry -> entry.last() + period + 1 - now);
  }

  /** Returns the time at which {@link #record} logs starts, or -1 without a rate limit. */
  long startTime() {
    return hasRate() ? now : -1;
  }

  /** Logs attempts that start with this change. */
  void record(int count, CollectionView.WriteBatch draft) {
    if (!hasRate() || count == 0) {
      return;
    }
    int newest = log.size() - 1;
    if (newest >= 0 && now - log.get(newest).first() <= period / BUCKETS) {
      QueueItem.Starts entry = log.get(newest);
      log.set(newest, new QueueItem.Starts(entry.first(), now, entry.count() + count));
    } else {
      log.add(new QueueItem.Starts(now, now, count));
    }
    draft.put(PartitionKeys.START_LOG, stored.with(log));
  }

  /** Removes the start of an attempt that its worker returned without running it. */
  void refund(TaskItem.Claim claim, CollectionView.WriteBatch draft) {
    for (int i = 0; i < log.size(); i++) {
      QueueItem.Starts entry = log.get(i);
      if (entry.first() <= claim.startedAt() && claim.startedAt() <= entry.last()) {
        log.set(i, new QueueItem.Starts(entry.first(), entry.last(), entry.count() - 1));
        log.removeIf(each -> each.count() == 0);
        draft.put(PartitionKeys.START_LOG, stored.with(log));
        return;
      }
    }
  }
}
