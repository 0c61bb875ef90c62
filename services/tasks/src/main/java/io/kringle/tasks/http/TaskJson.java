package io.kringle.tasks.http;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.kringle.QueueStatus;
import io.kringle.ScheduleStatus;
import io.kringle.TaskStatus;
import java.util.List;
import java.util.Optional;

/** The JSON documents of queues, tasks and schedules. */
public final class TaskJson {
  private TaskJson() {}

  /** The response of {@code GET /v1/queues/{queue}/tasks}. */
  public record TaskList(List<TaskStatus> tasks) {}

  /** The response of {@code GET /v1/queues}. */
  public record QueueList(List<QueueStatus> queues) {}

  /** The response to listing schedules. */
  public record ScheduleList(List<QueueSchedule> schedules) {}

  /** A schedule and the name of its queue. */
  public record QueueSchedule(@JsonUnwrapped ScheduleStatus status, String queue) {}

  /** The request of {@code POST /v1/queues/{queue}/tasks:batch}. */
  public record Batch(@JsonProperty(required = true) List<NewTask> tasks) {}

  /** A task of a batch; it has either {@code value} or {@code base64}. */
  public record NewTask(Optional<String> value, Optional<String> base64, Optional<String> unique) {}

  /** The response to a batch, in the order of the tasks. */
  public record Results(List<Result> results) {}

  /** The result of enqueuing a task; {@code type} and {@code detail} describe a failure. */
  public record Result(
      int status, Optional<String> id, Optional<String> type, Optional<String> detail) {}

  /** The response to retrying all dead tasks. */
  public record Retried(long retried) {}

  /** The response to purging a queue or removing all dead tasks. */
  public record Removed(long removed) {}
}
