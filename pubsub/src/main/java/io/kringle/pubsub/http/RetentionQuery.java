package io.kringle.pubsub.http;

import static io.kringle.http.model.Parameter.choice;
import static io.kringle.http.model.Parameter.duration;
import static io.kringle.http.model.Parameter.integer;
import static io.kringle.http.route.ProblemException.validated;

import io.kringle.Retention;
import io.kringle.Retention.WhenFull;
import io.kringle.http.model.Parameter;
import io.kringle.http.route.Parameters;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The options of a request that sets the retention of a topic. An omitted option never makes the
 * topic lose messages, except that a request without any restores the defaults.
 *
 * @param limits present if the request has one of the three limits; the others are then unlimited
 */
record RetentionQuery(
    Optional<Retention> limits, Optional<Long> backlogBytes, Optional<WhenFull> whenFull) {
  private static final Map<String, WhenFull> POLICIES =
      Map.of("reject", WhenFull.REJECT, "drop-oldest", WhenFull.DROP_OLDEST);

  static final List<Parameter> PARAMETERS =
      List.of(
          integer("items"),
          integer("bytes"),
          duration("age"),
          integer("backlog-bytes"),
          choice("when-full", POLICIES.keySet()));

  static RetentionQuery of(Parameters query) {
    Optional<Integer> items = query.count("items");
    Optional<Long> bytes = query.number("bytes");
    Optional<Duration> age = query.duration("age", Retention.MIN_AGE, Retention.MAX_AGE);
    Optional<Long> quota = query.number("backlog-bytes");
    Retention given =
        validated(() ->
            new Retention(
                items.orElse(Retention.UNLIMITED_ITEMS),
                bytes.orElse(Retention.UNLIMITED_BYTES),
                age.orElse(Retention.MAX_AGE),
                quota.orElse(Retention.DEFAULT.backlogBytes()),
                WhenFull.REJECT));
    boolean hasLimit = items.isPresent() || bytes.isPresent() || age.isPresent();
    return new RetentionQuery(
        hasLimit ? Optional.of(given) : Optional.empty(),
        quota,
        query.choice("when-full", "reject or drop-oldest", POLICIES));
  }

  Retention appliedTo(Retention current) {
    if (limits.isEmpty() && backlogBytes.isEmpty() && whenFull.isEmpty()) {
      return Retention.DEFAULT;
    }
    return limits
        .orElse(current)
        .backlog(backlogBytes.orElse(current.backlogBytes()), whenFull.orElse(WhenFull.REJECT));
  }
}
