package io.kringle.tasks.messages;

import io.kringle.KringleQueue;
import io.kringle.Names;
import io.kringle.QueueLimits;
import io.kringle.RetryPolicy;
import io.kringle.common.Ranges;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;
import io.kringle.tasks.BulkAction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The data that a partition of a task queue stores about the queue, such as settings. Items that a
 * leader changes keep their {@link UnknownFields}.
 */
public sealed interface QueueItem extends Message {

  /**
   * The state of a partition as a whole.
   *
   * @param open the number of tasks without an outcome
   * @param layout the queue's layout, in the first partition. Any partition rejects tasks that were
   *     routed by an older generation
   * @param sequence the number for the next position; orders tasks with the same due time
   * @param time the partition's time at its last change, in milliseconds
   * @param ahead the offset of that time from the arc's clock, in milliseconds
   * @param retries the queue's retry policy
   */
  record Metadata(
      String queue,
      long open,
      boolean isPaused,
      Optional<Limits> limits,
      Layout layout,
      long sequence,
      long time,
      long ahead,
      Optional<Retries> retries,
      UnknownFields unknown)
      implements QueueItem {
    public static final Metadata NONE =
        new Metadata(
            "",
            0,
            false,
            Optional.empty(),
            Layout.DEFAULT,
            0,
            0,
            0,
            Optional.empty(),
            UnknownFields.NONE);

    public Metadata {
      if (!queue.isEmpty()) {
        Names.check(queue);
      }
      Ranges.number("open", open);
      Ranges.number("sequence", sequence);
      Ranges.number("time", time);
      Ranges.number("ahead", ahead);
    }

    public Metadata named(String name) {
      return new Metadata(
          name, open, isPaused, limits, layout, sequence, time, ahead, retries, unknown);
    }

    public Metadata stamped(long next, long now, long aheadOfArc) {
      return new Metadata(
          queue, open, isPaused, limits, layout, next, now, aheadOfArc, retries, unknown);
    }

    public Metadata plusOpen(long tasks) {
      return new Metadata(
          queue, open + tasks, isPaused, limits, layout, sequence, time, ahead, retries, unknown);
    }

    public Metadata withPaused(boolean pauses) {
      return new Metadata(
          queue, open, pauses, limits, layout, sequence, time, ahead, retries, unknown);
    }

    public Metadata withLimits(Optional<Limits> newLimits) {
      return new Metadata(
          queue, open, isPaused, newLimits, layout, sequence, time, ahead, retries, unknown);
    }

    public Metadata withLayout(Layout newLayout) {
      return new Metadata(
          queue, open, isPaused, limits, newLayout, sequence, time, ahead, retries, unknown);
    }

    /** Returns the tombstone of a deleted partition, which keeps its sequence and its clock. */
    public Metadata deleted(Layout newLayout) {
      return new Metadata(
          "",
          0,
          false,
          Optional.empty(),
          newLayout,
          sequence,
          time,
          ahead,
          Optional.empty(),
          unknown);
    }

    public Metadata withRetries(Optional<Retries> policy) {
      return new Metadata(
          queue, open, isPaused, limits, layout, sequence, time, ahead, policy, unknown);
    }
  }

  /**
   * The number of partitions of a queue. Only the first partition decides it.
   *
   * @param generation rises when the queue is created explicitly or deleted. A deletion stores
   *     {@code next(1)} in the other partitions first and in the first partition last, so that no
   *     partition accepts a task that workers no longer tick for
   */
  record Layout(long generation, int partitions) implements QueueItem {
    /** The layout of a queue that was created on first use. */
    public static final Layout DEFAULT = new Layout(0, 1);

    public Layout {
      Ranges.number("generation", generation);
      checkPartitions(partitions);
    }

    /** Returns the next generation, with this number of partitions. */
    public Layout next(int count) {
      return new Layout(generation + 1, count);
    }

    static void checkPartitions(int count) {
      if (count < 1 || count > KringleQueue.MAX_PARTITIONS) {
        throw new IllegalArgumentException("invalid number of partitions: " + count);
      }
    }
  }

  /** The retry policy of a task or a queue. A policy that is out of range cannot be decoded. */
  record Retries(
      long initialMillis, double factor, long maxMillis, double jitter, UnknownFields unknown)
      implements QueueItem {
    public Retries {
      unknown.checkSize();
      var _ = policy(initialMillis, factor, maxMillis, jitter);
    }

    public static Retries of(RetryPolicy policy) {
      return new Retries(
          policy.initialDelay().toMillis(),
          policy.factor(),
          policy.maxDelay().toMillis(),
          policy.jitter(),
          UnknownFields.NONE);
    }

    public RetryPolicy toApi() {
      return policy(initialMillis, factor, maxMillis, jitter);
    }

    private static RetryPolicy policy(long initial, double factor, long max, double jitter) {
      return new RetryPolicy(Duration.ofMillis(initial), factor, Duration.ofMillis(max), jitter);
    }
  }

  /** The concurrency and rate limits of a partition; {@code Integer.MAX_VALUE} means unlimited. */
  record Limits(int maxRunning, int maxStarts, long periodMillis, UnknownFields unknown)
      implements QueueItem {
    private static final int ANY = Integer.MAX_VALUE;

    public Limits {
      var _ = limits(maxRunning, maxStarts, periodMillis);
      if (maxStarts == ANY) {
        Ranges.within("the period without a rate limit", periodMillis, 0, 0);
      }
      unknown.checkSize();
    }

    public static Optional<Limits> of(QueueLimits limits) {
      return limits.equals(QueueLimits.NONE)
          ? Optional.empty()
          : Optional.of(
              new Limits(
                  limits.running().orElse(ANY),
                  limits.rate().map(QueueLimits.Rate::count).orElse(ANY),
                  limits.rate().map(rate -> rate.period().toMillis()).orElse(0L),
                  UnknownFields.NONE));
    }

    public QueueLimits toApi() {
      return limits(maxRunning, maxStarts, periodMillis);
    }

    private static QueueLimits limits(int maxRunning, int maxStarts, long periodMillis) {
      QueueLimits running =
          maxRunning == ANY ? QueueLimits.NONE : QueueLimits.NONE.withMaxRunning(maxRunning);
      return maxStarts == ANY
          ? running
          : running.withRate(maxStarts, Duration.ofMillis(periodMillis));
    }
  }

  /**
   * The latest bulk job of a partition.
   *
   * @param number counts the jobs of the partition, across deletions
   * @param id chosen by the caller
   * @param cutoff excludes later tasks: the sequence number for a purge, else the partition's time
   * @param count the number of tasks so far
   */
  record Job(
      long number,
      long id,
      BulkAction action,
      long cutoff,
      long count,
      boolean isDone,
      UnknownFields unknown)
      implements QueueItem {
    /** The state before the first job. */
    public static final Job NONE = new Job(0, 0, BulkAction.PURGE, 0, 0, true, UnknownFields.NONE);

    public Job {
      Ranges.number("number", number);
      Ranges.number("cutoff", cutoff);
      Ranges.number("count", count);
    }

    /** Returns the job that follows this one. */
    public Job next(long newId, BulkAction newAction, long newCutoff) {
      return new Job(number + 1, newId, newAction, newCutoff, 0, false, unknown);
    }

    /** Returns this job after a batch of tasks. */
    public Job advanced(int tasks, boolean isLast) {
      return new Job(number, id, action, cutoff, count + tasks, isLast, unknown);
    }
  }

  /** The recent starts that count against the rate limit, oldest first. */
  record StartLog(List<Starts> entries, UnknownFields unknown) implements QueueItem {
    public static final StartLog EMPTY = new StartLog(List.of(), UnknownFields.NONE);

    public StartLog {
      entries = List.copyOf(entries);
    }

    public StartLog with(List<Starts> newEntries) {
      return new StartLog(newEntries, unknown);
    }
  }

  /** Attempts that started between two times of the partition's clock, both inclusive. */
  record Starts(long first, long last, int count) {
    public Starts {
      Ranges.number("first", first);
      Ranges.number("last", last);
      Ranges.within("count", count, 0, QueueLimits.MAX_LIMIT);
    }
  }
}
