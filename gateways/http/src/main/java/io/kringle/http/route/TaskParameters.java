package io.kringle.http.route;

import static io.kringle.http.model.Parameter.decimal;
import static io.kringle.http.model.Parameter.duration;
import static io.kringle.http.model.Parameter.flag;
import static io.kringle.http.model.Parameter.instant;
import static io.kringle.http.model.Parameter.integer;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.ProblemException.validated;

import io.kringle.Headers;
import io.kringle.RetryPolicy;
import io.kringle.TaskOptions;
import io.kringle.http.model.Parameter;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The query parameters of tasks and schedules. Each is also an option of the matching command. */
public final class TaskParameters {
  private static final Duration MIN_TIMEOUT = Duration.ofMillis(1);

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

  public static TaskOptions options(Parameters query, Headers headers) {
    TaskOptions defaults = TaskOptions.DEFAULT;
    Duration max = TaskOptions.MAX_DURATION;
    if (query.text("in").isPresent() && query.text("at").isPresent()) {
      throw badRequest("specify the parameter 'in' or 'at', but not both");
    }
    return validated(() ->
        new TaskOptions(
            query.duration("in", Duration.ZERO, max).orElse(defaults.delay()),
            query.instant("at"),
            query.text("unique"),
            query.text("tenant").orElse(defaults.tenant()),
            query.count("priority").orElse(defaults.priority()),
            query.count("max-attempts").orElse(defaults.maxAttempts()),
            query.duration("timeout", MIN_TIMEOUT, max).orElse(defaults.timeout()),
            query.duration("expire-after", MIN_TIMEOUT, max),
            query.text("lane"),
            retryPolicy(query),
            headers));
  }

  /** Returns the policy, if any of its parameters is given. The others then have their defaults. */
  public static Optional<RetryPolicy> retryPolicy(Parameters query) {
    if (RETRY_POLICY.stream().map(Parameter::name).allMatch(name -> query.text(name).isEmpty())) {
      return Optional.empty();
    }
    RetryPolicy defaults = RetryPolicy.DEFAULT;
    Optional<Duration> max = query.duration("retry-max-delay");
    // A default delay yields to the delay that is given, instead of contradicting it.
    Duration initial =
        query
            .duration("retry-delay")
            .orElse(
                Collections.min(List.of(defaults.initialDelay(), max.orElse(defaults.maxDelay()))));
    return Optional.of(
        validated(() ->
            new RetryPolicy(
                initial,
                query.decimal("retry-factor").orElse(defaults.factor()),
                max.orElse(Collections.max(List.of(initial, defaults.maxDelay()))),
                query.decimal("retry-jitter").orElse(defaults.jitter()))));
  }

  /** Parses the options of a task in a JSON document, which has the parameters of {@link #TASK}. */
  public static TaskOptions options(Optional<Map<String, String>> json, Headers headers) {
    Parameters given = Parameters.of(json.orElse(Map.of()));
    given.requireOnly(TASK.stream().map(Parameter::name).toList());
    return options(given, headers);
  }
}
