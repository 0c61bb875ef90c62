package io.kringle.sim.overlay;

import io.kringle.DurationText;
import io.kringle.sim.CountLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * What an overlay simulation is to do.
 *
 * @param nodes how many form the ring, 1 to {@value #MAX_NODES}
 * @param seed of every random choice
 * @param lookups how many, 0 to {@value #MAX_LOOKUPS}
 * @param duration of virtual time that the lookups are spread over; more than nothing, at most
 *     seven days
 * @param loss the probability that a message is lost once the ring has formed, 0 to {@value
 *     #MAX_LOSS}
 * @param latencies a file with a matrix of round trips; if empty, nodes are points in a square
 * @param session how long a node stays on average, at least a second; if empty, all stay
 * @param sessions how the lengths of sessions are distributed
 * @param churn a file that says which nodes come and go when; not together with sessions
 */
public record OverlayPlan(
    int nodes,
    long seed,
    int lookups,
    Duration duration,
    double loss,
    Optional<Path> latencies,
    Optional<Duration> session,
    Sessions sessions,
    Optional<Path> churn) {
  private static final int MAX_NODES = 100_000;
  private static final int MAX_LOOKUPS = 10_000_000;
  private static final double MAX_LOSS = 0.5;
  private static final Duration MAX_DURATION = Duration.ofDays(7);
  private static final Duration MIN_SESSION = Duration.ofSeconds(1);

  /** Checks the ranges. */
  public OverlayPlan {
    CountLimits.check("--nodes", nodes, MAX_NODES);
    CountLimits.check("--lookups", lookups, 0, MAX_LOOKUPS);
    CountLimits.check("--duration", duration, MAX_DURATION);
    if (!(loss >= 0 && loss <= MAX_LOSS)) {
      throw new IllegalArgumentException(
          "--loss must be between 0 and " + MAX_LOSS + ", was " + loss);
    }
    session.ifPresent(OverlayPlan::checkSession);
    if (session.isPresent() && churn.isPresent()) {
      throw new IllegalArgumentException(
          "nodes come and go by their sessions or by a file, not by both");
    }
    if (session.isEmpty() && sessions != Sessions.EXPONENTIAL) {
      throw new IllegalArgumentException("a distribution of sessions needs their mean: --session");
    }
  }

  private static void checkSession(Duration session) {
    if (session.compareTo(MIN_SESSION) < 0) {
      throw new IllegalArgumentException(
          "--session must be at least 1s, was " + DurationText.of(session));
    }
  }
}
