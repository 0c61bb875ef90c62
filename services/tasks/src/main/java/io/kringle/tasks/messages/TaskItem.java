package io.kringle.tasks.messages;

import io.kringle.KringleQueue;
import io.kringle.TaskState;
import io.kringle.ring.Added;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;
import io.kringle.tasks.BulkAction;
import java.util.List;
import java.util.Optional;

/**
 * What lies on the item collections of a queue. Items that a leader changes or moves keep their
 * {@link UnknownFields}; the others are written once.
 */
public sealed interface TaskItem extends Message {

  /**
   * A task without an outcome.
   *
   * @param id the position at which it was first
   * @param attempt how many have begun and are over
   * @param expires when it is too late to begin, by the clock of the arc; 0: never
   * @param lastFailure the last attempt failed; empty if none has
   */
  record OpenTask(
      String id,
      TaskMessage.NewTask task,
      int attempt,
      long expires,
      String lastFailure,
      @Added UnknownFields unknown)
      implements TaskItem {
    /** A task that was just added. */
    public static OpenTask fresh(String position, TaskMessage.NewTask task, long expires) {
      return new OpenTask(position, task, 0, expires, "", UnknownFields.NONE);
    }

    /** After an attempt that came to nothing. */
    public OpenTask failed(int attempts, String reason) {
      return new OpenTask(id, task, attempts, expires, reason, unknown);
    }

    /** As if no attempt had ever begun, from now on. */
    public OpenTask reset(long now) {
      long late = task.expireAfter() == 0 ? 0 : now + task.expireAfter();
      return new OpenTask(id, task, 0, late, lastFailure, unknown);
    }
  }

  /**
   * An attempt that was decided, and has not ended.
   *
   * @param position where its task lies
   * @param node which runs it
   * @param session of that node
   * @param startedAt the time at which the {@link StartLog} counts it; -1 if it is not counted
   */
  record Claim(String position, long token, int attempt, Id node, long session, long startedAt)
      implements TaskItem {}

  /**
   * What became of a task.
   *
   * @param at when, by the clock of the arc
   * @param token of the attempt that decided it; 0: none did
   * @param hasOutput whether there is an {@link Output} of it
   */
  record TaskOutcome(
      TaskState state,
      long at,
      long token,
      int attempt,
      int attempts,
      Optional<String> unique,
      String reason,
      boolean hasOutput)
      implements TaskItem {}

  /**
   * What a task has brought. By itself, as all {@link TaskOutcome} are read when a leader begins.
   */
  record Output(Bytes result) implements TaskItem {}

  /** A task has no attempts left, since then. It lies by itself, for the same reason. */
  record DeadMarker(long at, long token) implements TaskItem {}

  /**
   * What holds for the whole partition.
   *
   * @param open how many tasks have no outcome
   * @param isPaused whether none is to begin
   * @param limits how many may run and begin in this partition; empty: any number
   * @param layout of the queue, in the first partition. Any partition rejects tasks that were
   *     routed by an older generation
   * @param sequence the number for the next position; it orders tasks that are due at the same time
   * @param time of the partition at its last change, in milliseconds
   * @param ahead by how many milliseconds that is ahead of the time of the arc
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
      @Added UnknownFields unknown)
      implements TaskItem {
    /** Nothing was ever there. */
    public static final Metadata NONE =
        new Metadata("", 0, false, Optional.empty(), Layout.DEFAULT, 0, 0, 0, UnknownFields.NONE);

    /** The same of a queue with this name. */
    public Metadata named(String name) {
      return new Metadata(name, open, isPaused, limits, layout, sequence, time, ahead, unknown);
    }

    /** As of this time. */
    public Metadata at(long now, long aheadOfArc) {
      return new Metadata(
          queue, open, isPaused, limits, layout, sequence, now, aheadOfArc, unknown);
    }

    /** With more tasks. */
    public Metadata plusOpen(long tasks) {
      return new Metadata(
          queue, open + tasks, isPaused, limits, layout, sequence, time, ahead, unknown);
    }

    /** Pausing, or not. */
    public Metadata withPaused(boolean pauses) {
      return new Metadata(queue, open, pauses, limits, layout, sequence, time, ahead, unknown);
    }

    /** With these limits. */
    public Metadata withLimits(Optional<Limits> newLimits) {
      return new Metadata(queue, open, isPaused, newLimits, layout, sequence, time, ahead, unknown);
    }

    /** Returns a copy with this layout. */
    public Metadata withLayout(Layout newLayout) {
      return new Metadata(queue, open, isPaused, limits, newLayout, sequence, time, ahead, unknown);
    }

    /** Returns the tombstone of a deleted partition, which keeps its sequence and its clock. */
    public Metadata deleted(Layout newLayout) {
      return new Metadata(
          "", 0, false, Optional.empty(), newLayout, sequence, time, ahead, unknown);
    }

    /** Returns a copy with this sequence number. */
    public Metadata withSequence(long next) {
      return new Metadata(queue, open, isPaused, limits, layout, next, time, ahead, unknown);
    }
  }

  /**
   * The number of partitions of a queue. Only the first partition decides it.
   *
   * @param generation rises when the queue is created explicitly or deleted. A deletion stores
   *     {@code next(1)} in the other partitions first and in the first partition last, so that no
   *     partition accepts a task that workers no longer tick for
   */
  record Layout(long generation, int partitions) implements TaskItem {
    /** The layout of a queue that came to exist by being used. */
    public static final Layout DEFAULT = new Layout(0, 1);

    /** Checks the range. */
    public Layout {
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

  /**
   * The limits of a queue.
   *
   * @param maxRunning at a time; {@code Integer.MAX_VALUE}: any number
   * @param maxStarts within so many milliseconds; {@code Integer.MAX_VALUE}: any number
   */
  record Limits(int maxRunning, int maxStarts, long periodMillis, @Added UnknownFields unknown)
      implements TaskItem {}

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
      @Added UnknownFields unknown)
      implements TaskItem {
    /** The state before the first job. */
    public static final Job NONE = new Job(0, 0, BulkAction.PURGE, 0, 0, true, UnknownFields.NONE);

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
  record StartLog(List<Starts> entries, @Added UnknownFields unknown) implements TaskItem {
    /** No attempt has started. */
    public static final StartLog EMPTY = new StartLog(List.of(), UnknownFields.NONE);

    /** Copies the list. */
    public StartLog {
      entries = List.copyOf(entries);
    }

    /** Returns a copy with these entries. */
    public StartLog with(List<Starts> newEntries) {
      return new StartLog(newEntries, unknown);
    }
  }

  /** Attempts that started between two times of the partition's clock, both inclusive. */
  record Starts(long first, long last, int count) {}

  /**
   * A task that is added again and again.
   *
   * @param times when, as a {@code Recurrence} reads it
   * @param next when it is added next, by the clock that those times go by; 0: never
   * @param last the time for which it was added last; 0: none yet
   * @param lastTask the id of that; empty: none yet
   * @param caughtUp for how many of the missed times in a row tasks were added
   */
  record ScheduleState(
      String name,
      String times,
      int missed,
      boolean overlaps,
      TaskMessage.NewTask task,
      boolean isPaused,
      long next,
      long last,
      String lastTask,
      long added,
      long skipped,
      @Added int caughtUp,
      @Added UnknownFields unknown)
      implements TaskItem {
    /** After it has added so many tasks, and left some times out. */
    public ScheduleState advanced(
        long nextTime, long lastTime, String task, int more, long notAdded, int nowCaughtUp) {
      return new ScheduleState(
          name,
          times,
          missed,
          overlaps,
          this.task,
          isPaused,
          nextTime,
          lastTime,
          task,
          added + more,
          skipped + notAdded,
          nowCaughtUp,
          unknown);
    }

    /** Pausing, or going on. */
    public ScheduleState withPaused(boolean pauses, long nextTime) {
      return new ScheduleState(
          name, times, missed, overlaps, task, pauses, nextTime, last, lastTask, added, skipped,
          caughtUp, unknown);
    }
  }

  /** Where a task lies that is not at its first position, or which task has a unique key. */
  record Pointer(String to) implements TaskItem {}

  /**
   * A lane with tasks.
   *
   * @param first the id of the one that has its turn
   * @param next the number for the next one that followerKey behind
   */
  record Lane(String first, long next, @Added UnknownFields unknown) implements TaskItem {

    /** A lane with this task alone. */
    public static Lane of(String task) {
      return new Lane(task, 1, UnknownFields.NONE);
    }

    /** With one more task that followerKey behind. */
    public Lane longer() {
      return new Lane(first, next + 1, unknown);
    }

    /** When another task has its turn. */
    public Lane turnOf(String task) {
      return new Lane(task, next, unknown);
    }
  }

  /** What a node was response last of the tasks that it has added, in case it asks again. */
  record Session(
      long number, List<TaskMessage.Accepted> accepted, long at, @Added UnknownFields unknown)
      implements TaskItem {
    /** Copies the list. */
    public Session {
      accepted = List.copyOf(accepted);
    }
  }
}
