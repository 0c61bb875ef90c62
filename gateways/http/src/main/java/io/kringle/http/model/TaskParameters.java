package io.kringle.http.model;

import java.util.List;
import java.util.stream.Stream;

/** The query parameters of tasks and schedules. Each is also an option of the matching command. */
public final class TaskParameters {
  private TaskParameters() {}

  public static final List<String> RETRY_POLICY =
      List.of("retry-delay", "retry-factor", "retry-max-delay", "retry-jitter");

  private static final List<String> COMMON =
      List.of("tenant", "priority", "max-attempts", "timeout", "expire-after");

  public static final List<String> TASK = withCommon("in", "at", "unique", "lane");

  public static final List<String> BATCH = withCommon("in", "at", "lane");

  public static final List<String> SCHEDULE =
      withCommon("cron", "zone", "every", "once", "missed", "overlaps");

  private static List<String> withCommon(String... names) {
    return Stream.of(List.of(names), COMMON, RETRY_POLICY).flatMap(List::stream).toList();
  }
}
