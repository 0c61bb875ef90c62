package io.kringle.http.model;

import java.util.List;
import java.util.stream.Stream;

/** The query parameters of tasks and schedules. Each is also an option of the matching command. */
public final class TaskParameters {
  private TaskParameters() {}

  /** The parameters of every task, including the tasks of a schedule. */
  private static final List<String> COMMON =
      List.of("tenant", "priority", "max-attempts", "timeout", "expire-after");

  /** The parameters of {@code POST /v1/queues/{queue}/tasks}. */
  public static final List<String> TASK = withCommon("in", "at", "unique", "lane");

  /** The parameters of {@code POST /v1/queues/{queue}/tasks:batch}. */
  public static final List<String> BATCH = withCommon("in", "at", "lane");

  /** The parameters of {@code PUT /v1/queues/{queue}/schedules/{schedule}}. */
  public static final List<String> SCHEDULE =
      withCommon("cron", "zone", "every", "once", "missed", "overlaps");

  private static List<String> withCommon(String... names) {
    return Stream.concat(Stream.of(names), COMMON.stream()).toList();
  }
}
