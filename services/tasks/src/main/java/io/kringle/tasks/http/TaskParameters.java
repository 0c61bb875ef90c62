package io.kringle.tasks.http;

import static io.kringle.http.model.Parameter.decimal;
import static io.kringle.http.model.Parameter.duration;
import static io.kringle.http.model.Parameter.flag;
import static io.kringle.http.model.Parameter.instant;
import static io.kringle.http.model.Parameter.integer;
import static io.kringle.http.model.Parameter.text;

import io.kringle.http.model.Parameter;
import java.util.List;
import java.util.stream.Stream;

/** The query parameters of tasks and schedules. Each is also an option of the matching command. */
public final class TaskParameters {
  private TaskParameters() {}

  public static final List<Parameter> RETRY_POLICY =
      List.of(
          duration("retry-delay"),
          decimal("retry-factor"),
          duration("retry-max-delay"),
          decimal("retry-jitter"));

  private static final List<Parameter> COMMON =
      List.of(
          text("tenant"),
          integer("priority"),
          integer("max-attempts"),
          duration("timeout"),
          duration("expire-after"));

  public static final List<Parameter> TASK =
      withCommon(duration("in"), instant("at"), text("unique"), text("lane"));

  public static final List<Parameter> BATCH =
      withCommon(duration("in"), instant("at"), text("lane"));

  public static final List<Parameter> SCHEDULE =
      withCommon(
          text("cron"),
          text("zone"),
          text("every"),
          instant("once"),
          integer("missed"),
          flag("overlaps"));

  private static List<Parameter> withCommon(Parameter... own) {
    return Stream.of(List.of(own), COMMON, RETRY_POLICY).flatMap(List::stream).toList();
  }
}
