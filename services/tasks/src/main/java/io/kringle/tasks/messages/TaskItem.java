package io.kringle.tasks.messages;

import io.kringle.TaskState;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.common.RequestKey;
import io.kringle.common.access.Grant;
import io.kringle.replication.OutboxPosition;
import io.kringle.ring.Added;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;
import java.util.Optional;

/**
 * The kinds of data that a queue partition stores about its tasks and schedules. Items that a
 * leader changes or moves keep their {@link UnknownFields}; the others are written once.
 */
public sealed interface TaskItem extends Message {

  /**
   * A task without an outcome.
   *
   * @param id the task's first position
   * @param attempt the number of finished attempts
   * @param expires the deadline for the first attempt, by the arc's clock; 0 for none
   * @param lastFailure the reason why the last attempt failed; empty if none has
   */
  record OpenTask(
      String id,
      TaskMessage.NewTask task,
      int attempt,
      long expires,
      String lastFailure,
      History history,
      @Added int losses,
      UnknownFields unknown)
      implements TaskItem {
    public OpenTask {
      TaskFields.attempts("losses", losses, 0);
      TaskFields.id(id);
      TaskFields.attempts("attempt", attempt, 0);
      Ranges.number("expires", expires);
      TaskFields.reason(lastFailure);
    }

    public static OpenTask fresh(
        String position, TaskMessage.NewTask task, long expires, long enqueued) {
      return new OpenTask(
          position, task, 0, expires, "", new History(enqueued, 0, ""), 0, UnknownFields.NONE);
    }

    /** Returns the size of the fields whose length the caller chooses. */
    public long bytes() {
      return task.bytes()
          + 2L * (lastFailure.length() + history.worker().length())
          + unknown.bytes();
    }

    public OpenTask failed(int attempts, String reason, History next, boolean isLost) {
      return new OpenTask(
          id,
          task,
          attempts,
          expires,
          reason,
          next,
          isLost ? Math.min(attempts, losses + 1) : 0,
          unknown);
    }

    /** Returns a copy with no attempts and a new deadline. */
    public OpenTask reset(long now) {
      long late = task.expireAfter() == 0 ? 0 : now + task.expireAfter();
      return new OpenTask(id, task, 0, late, lastFailure, history, 0, unknown);
    }
  }

  /**
   * The times of day of a task, in milliseconds since 1970, and its latest worker.
   *
   * @param ended when it got its outcome, or its last attempt failed; 0 if neither has happened
   */
  record History(long enqueued, long ended, String worker) {
    private static final int MAX_WORKER_LENGTH = 200;

    public History {
      worker = Ranges.cut(worker, MAX_WORKER_LENGTH);
    }

    public History endedAt(long time, String on) {
      return new History(enqueued, time, on);
    }
  }

  /**
   * A committed attempt that has not ended.
   *
   * @param node the node that runs it
   * @param session the worker's session
   * @param startedAt the time at which the {@link QueueItem.StartLog} counts it; -1 if it is not
   *     counted
   */
  record Claim(String position, long token, int attempt, Id node, long session, long startedAt)
      implements TaskItem {
    public Claim {
      TaskFields.id(position);
      TaskFields.attempts("attempt", attempt, 1);
      Ranges.within("startedAt", startedAt, -1, Ranges.MAX_NUMBER);
    }
  }

  /**
   * The outcome of a task.
   *
   * @param at the completion time, by the arc's clock
   * @param token the token of the deciding attempt; 0 if there was none
   */
  record TaskOutcome(
      TaskState state,
      long at,
      long token,
      int attempt,
      int attempts,
      Optional<String> unique,
      String reason,
      boolean hasOutput,
      History history)
      implements TaskItem {
    public TaskOutcome {
      Ranges.number("at", at);
      TaskFields.attempts("attempt", attempt, 0);
      TaskFields.attempts("attempts", attempts, 1);
      unique.ifPresent(TaskFields::id);
      TaskFields.reason(reason);
    }
  }

  /** The body of a schedule's tasks. It is separate because a new leader loads all schedules. */
  record ScheduleBody(Bytes body) implements TaskItem {
    public ScheduleBody {
      TaskFields.body(body);
    }
  }

  /** A task's result. It is separate because a new leader loads all {@link TaskOutcome}s. */
  record Output(Bytes result) implements TaskItem {
    public Output {
      TaskFields.result(result);
    }
  }

  /**
   * Records when a task died. The task itself is separate, because a new leader loads all markers.
   */
  record DeadMarker(long at, long token) implements TaskItem {
    public DeadMarker {
      Ranges.number("at", at);
    }
  }

  /**
   * A stored schedule.
   *
   * @param times the text that {@code Recurrence} parses
   * @param task the task to enqueue, without its body
   * @param next the next occurrence, by the schedule's clock; 0 if there is none
   * @param last the latest occurrence that got a task; 0 if there was none
   * @param lastTask the id of that task, or empty
   * @param caughtUp the number of consecutive missed occurrences that got a task
   * @param token the label of the access token that has put the schedule; empty for none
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
      int caughtUp,
      @Added String token,
      UnknownFields unknown)
      implements TaskItem {
    public ScheduleState {
      TaskFields.schedule(name, times, missed);
      Ranges.number("next", next);
      Ranges.number("last", last);
      Ranges.number("added", added);
      Ranges.number("skipped", skipped);
      TaskFields.id(lastTask);
      Ranges.count("caughtUp", caughtUp);
      Grant.checkLabel(token);
    }

    /** Returns a copy after some occurrences were enqueued or skipped. */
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
          token,
          unknown);
    }

    public ScheduleState withPaused(boolean pauses, long nextTime) {
      return new ScheduleState(
          name, times, missed, overlaps, task, pauses, nextTime, last, lastTask, added, skipped,
          caughtUp, token, unknown);
    }
  }

  /**
   * Refers to the current position of a moved task, or to the task that holds a unique key.
   *
   * @param fingerprint that of the body of a unique key's task
   */
  record Pointer(String to, @Added(omitZero = true) long fingerprint) implements TaskItem {
    public Pointer {
      TaskFields.id(to);
    }

    public Pointer(String to) {
      this(to, RequestKey.UNCHECKED);
    }
  }

  /** An item that the sweep removes after a time on the partition's clock. */
  interface Expiring extends Message {
    long expires();
  }

  /** Ends the reservation of a unique key whose outcome was evicted before its time. */
  record KeyExpiry(long expires) implements TaskItem, Expiring {
    public KeyExpiry {
      Ranges.number("expires", expires);
    }
  }

  /** The result of the enqueue with an idempotency key, which outlives the task. */
  record EnqueueReceipt(long fingerprint, TaskMessage.Accepted result, long expires)
      implements TaskItem, Expiring {
    public EnqueueReceipt {
      Ranges.number("expires", expires);
    }
  }

  /** The last task that was taken from the outbox of a sender. */
  record SenderCursor(OutboxPosition.Cursor cursor, String task, long expires)
      implements TaskItem, Expiring {
    public SenderCursor {
      TaskFields.id(task);
      Ranges.number("expires", expires);
    }
  }

  /** A lane, with the id of its head and the number for its next follower. */
  record Lane(String first, long next, UnknownFields unknown) implements TaskItem {
    public Lane {
      TaskFields.id(first);
      Ranges.number("next", next);
    }

    public static Lane of(String task) {
      return new Lane(task, 1, UnknownFields.NONE);
    }

    public Lane longer() {
      return new Lane(first, next + 1, unknown);
    }

    /** Returns a lane whose next follower comes after the one with this number. */
    public Lane including(long number) {
      return new Lane(first, Math.max(next, number + 1), unknown);
    }

    public Lane turnOf(String task) {
      return new Lane(task, next, unknown);
    }
  }
}
