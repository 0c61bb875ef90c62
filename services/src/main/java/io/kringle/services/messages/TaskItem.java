package io.kringle.services.messages;

import io.kringle.TaskState;
import io.kringle.ring.Added;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * What lies on the shelves of a queue. Items that a leader changes or moves keep their {@link
 * UnknownFields}; the others are written once.
 */
public sealed interface TaskItem extends Message {

  /**
   * A task without an outcome.
   *
   * @param id the place at which it was first
   * @param attempt how many have begun and are over
   * @param expires when it is too late to begin, by the clock of the arc; 0: never
   * @param why the last attempt failed; empty if none has
   */
  record Waiting(
      String id,
      TaskMessage.NewTask task,
      int attempt,
      long expires,
      String why,
      @Added UnknownFields unknown)
      implements TaskItem {
    /** A task that was just added. */
    public static Waiting fresh(String place, TaskMessage.NewTask task, long expires) {
      return new Waiting(place, task, 0, expires, "", UnknownFields.NONE);
    }

    /** After an attempt that came to nothing. */
    public Waiting after(int attempts, String reason) {
      return new Waiting(id, task, attempts, expires, reason, unknown);
    }

    /** As if no attempt had ever begun, from now on. */
    public Waiting anew(long now) {
      long late = task.startWithin() == 0 ? 0 : now + task.startWithin();
      return new Waiting(id, task, 0, late, why, unknown);
    }
  }

  /**
   * An attempt that was decided, and has not ended.
   *
   * @param place where its task lies
   * @param node which runs it
   * @param session of that node
   * @param permit by which it could begin; 0: the queue had no limits
   */
  record Claim(String place, long token, int attempt, Id node, long session, @Added long permit)
      implements TaskItem {}

  /**
   * What became of a task.
   *
   * @param at when, by the clock of the arc
   * @param token of the attempt that decided it; 0: none did
   * @param hasOutput whether there is an {@link Output} of it
   */
  record Ended(
      TaskState state,
      long at,
      long token,
      int attempt,
      int attempts,
      Optional<String> unique,
      String why,
      boolean hasOutput)
      implements TaskItem {}

  /** What a task has brought. By itself, as all {@link Ended} are read when a leader begins. */
  record Output(Bytes result) implements TaskItem {}

  /** A task has no attempts left, since then. It lies by itself, for the same reason. */
  record Dead(long at, long token) implements TaskItem {}

  /**
   * What holds for the whole shard.
   *
   * @param open how many tasks have no outcome
   * @param isPaused whether none is to begin
   * @param limits how many may run and begin in the whole queue; empty: any number
   * @param terms how many leaders have asked for permits here
   * @param time of the shard at its last change, in milliseconds
   * @param ahead by how many milliseconds that is ahead of the time of the arc
   */
  record Tally(
      String queue,
      long open,
      boolean isPaused,
      @Added Optional<Limits> limits,
      @Added long terms,
      @Added long time,
      @Added long ahead,
      @Added UnknownFields unknown)
      implements TaskItem {
    /** Nothing was ever there. */
    public static final Tally NONE =
        new Tally("", 0, false, Optional.empty(), 0, 0, 0, UnknownFields.NONE);

    /** The same of a queue with this name. */
    public Tally named(String name) {
      return new Tally(name, open, isPaused, limits, terms, time, ahead, unknown);
    }

    /** As of this time. */
    public Tally at(long now, long aheadOfArc) {
      return new Tally(queue, open, isPaused, limits, terms, now, aheadOfArc, unknown);
    }

    /** With more tasks. */
    public Tally more(int tasks) {
      return new Tally(queue, open + tasks, isPaused, limits, terms, time, ahead, unknown);
    }

    /** Pausing, or not. */
    public Tally pausing(boolean pauses) {
      return new Tally(queue, open, pauses, limits, terms, time, ahead, unknown);
    }

    /** With these limits. */
    public Tally limited(Optional<Limits> newLimits) {
      return new Tally(queue, open, isPaused, newLimits, terms, time, ahead, unknown);
    }

    /** With another leader that asks for permits. */
    public Tally led() {
      return new Tally(queue, open, isPaused, limits, terms + 1, time, ahead, unknown);
    }
  }

  /**
   * The limits of a queue.
   *
   * @param mostRunning at a time; {@code Integer.MAX_VALUE}: any number
   * @param mostBegun within so many milliseconds; {@code Integer.MAX_VALUE}: any number
   */
  record Limits(int mostRunning, int mostBegun, long per, @Added UnknownFields unknown)
      implements TaskItem {}

  /** A permit for one attempt that is out, and to which leader of which shard it was given. */
  record Permit(int shard, long term) implements TaskItem {}

  /** The last leaders of all shards that have asked for permits, by the numbers of their terms. */
  record Leaders(List<Long> terms, @Added UnknownFields unknown) implements TaskItem {
    /** None has asked. */
    public static final Leaders NONE =
        new Leaders(Collections.nCopies(TaskMessage.MOST_SHARD + 1, 0L), UnknownFields.NONE);

    /** Copies the list. */
    public Leaders {
      terms = List.copyOf(terms);
    }

    /** Of one shard. */
    public long term(int shard) {
      return terms.get(shard);
    }

    /** With another leader of this shard. */
    public Leaders with(int shard, long term) {
      List<Long> next = new ArrayList<>(terms);
      next.set(shard, term);
      return new Leaders(next, unknown);
    }
  }

  /**
   * How many attempts have begun of late.
   *
   * @param length of a slot in milliseconds
   * @param first the number of the first slot
   * @param counts by slots
   */
  record Begun(long length, long first, List<Long> counts, @Added UnknownFields unknown)
      implements TaskItem {
    /** None has. */
    public static final Begun NONE = new Begun(0, 0, List.of(), UnknownFields.NONE);

    /** Copies the list. */
    public Begun {
      counts = List.copyOf(counts);
    }
  }

  /**
   * A task that is added again and again.
   *
   * @param times when, as a {@code Recurrence} reads it
   * @param next when it is added next, by the clock that those times go by; 0: never
   * @param last the time for which it was added last; 0: none yet
   * @param lastTask the id of that; empty: none yet
   * @param madeUp for how many of the missed times in a row tasks were added
   */
  record Recurring(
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
      long leftOut,
      @Added int madeUp,
      @Added UnknownFields unknown)
      implements TaskItem {
    /** After it has added so many tasks, and left some times out. */
    public Recurring wentOn(
        long nextTime, long lastTime, String task, int more, long notAdded, int nowMadeUp) {
      return new Recurring(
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
          leftOut + notAdded,
          nowMadeUp,
          unknown);
    }

    /** Pausing, or going on. */
    public Recurring pausing(boolean pauses, long nextTime) {
      return new Recurring(
          name, times, missed, overlaps, task, pauses, nextTime, last, lastTask, added, leftOut,
          madeUp, unknown);
    }
  }

  /** Where a task lies that is not at its first place, or which task has a unique key. */
  record Pointer(String to) implements TaskItem {}

  /**
   * A lane with tasks.
   *
   * @param first the id of the one that has its turn
   * @param next the number for the next one that stands behind
   */
  record Lane(String first, long next, @Added UnknownFields unknown) implements TaskItem {

    /** A lane with this task alone. */
    public static Lane of(String task) {
      return new Lane(task, 1, UnknownFields.NONE);
    }

    /** With one more task that stands behind. */
    public Lane longer() {
      return new Lane(first, next + 1, unknown);
    }

    /** When another task has its turn. */
    public Lane turnOf(String task) {
      return new Lane(task, next, unknown);
    }
  }

  /** What a node was told last of the tasks that it has added, in case it asks again. */
  record Session(
      long number, List<TaskMessage.Accepted> told, long at, @Added UnknownFields unknown)
      implements TaskItem {
    /** Copies the list. */
    public Session {
      told = List.copyOf(told);
    }
  }
}
