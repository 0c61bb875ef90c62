package io.kringle.tasks.messages;

import io.kringle.Names;
import io.kringle.common.Ranges;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Added;
import io.kringle.ring.Message;
import io.kringle.tasks.messages.TaskMessage.Ack;
import io.kringle.tasks.messages.TaskMessage.NewTask;
import io.kringle.tasks.messages.TaskMessage.OfQueue;
import java.util.List;

/** The requests for the schedules of a queue, which its first partition serves. */
public sealed interface ScheduleMessage extends Message {

  /** The reason for rejecting a schedule whose task is not {@link NewTask#isRepeatable}. */
  String NOT_REPEATABLE =
      "the tasks of a schedule cannot have a delay, a start time, a unique key or a lane";

  /** Creates or replaces a schedule. */
  record PutSchedule(
      String queue, String name, String times, int missed, boolean overlaps, NewTask task)
      implements ScheduleMessage, LeaderRequest<SchedulePage>, OfQueue {
    public PutSchedule {
      Names.check(queue);
      TaskFields.schedule(name, times, missed);
    }
  }

  /** Requests the schedule with this name. */
  record FindSchedule(String queue, String name)
      implements ScheduleMessage, LeaderRequest<SchedulePage>, OfQueue {
    public FindSchedule {
      Names.check(queue);
      Names.check(name);
    }
  }

  /** Requests a page of the schedules whose names follow this one; an empty page is the last. */
  record ListSchedules(String queue, String after)
      implements ScheduleMessage, LeaderRequest<SchedulePage>, OfQueue {
    public ListSchedules {
      Names.check(queue);
      Ranges.length("the cursor", after, Names.MAX_BYTES);
    }
  }

  /** One page of a list of schedules. */
  record SchedulePage(List<ScheduleInfo> schedules) implements ScheduleMessage {
    public SchedulePage {
      schedules = List.copyOf(schedules);
    }
  }

  /** Removes, pauses or resumes a schedule. */
  record UpdateSchedule(String queue, String name, boolean ends, boolean isPaused)
      implements ScheduleMessage, LeaderRequest<Ack>, OfQueue {
    public UpdateSchedule {
      Names.check(queue);
      Names.check(name);
    }
  }

  /**
   * The status of a schedule.
   *
   * @param next the next occurrence in epoch milliseconds; 0 if there is none
   * @param last the latest occurrence that got a task; 0 if there was none
   * @param reason the reason why no task is being enqueued now
   */
  record ScheduleInfo(
      String name,
      String times,
      boolean isPaused,
      long next,
      long last,
      String lastTask,
      long added,
      long skipped,
      String reason,
      @Added String token) {
    public ScheduleInfo {
      Names.check(name);
    }
  }
}
