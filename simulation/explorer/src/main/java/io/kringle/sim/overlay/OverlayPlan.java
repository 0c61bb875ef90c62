package io.kringle.sim.overlay;

import io.kringle.DurationText;
import io.kringle.sim.CountLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The parameters of a simulation that measures routing in a large ring.
 *
 * @param duration the virtual time over which the lookups are spread
 * @param loss the probability that a message is lost after the ring has formed
 * @param latencies a matrix of round-trip times; if empty, nodes are points in a square
 * @param session the mean session length; if empty, all nodes stay
 * @param sessions the distribution of session lengths
 * @param churn a {@link ChurnScheduleParser}; excludes {@code session}
 */
public record OverlayPlan(
    int nodes,
    long seed,
    int lookups,
    Duration duration,
    double loss,
    Optional<Path> latencies,
    Optional<Duration> session,
    NodeLifetimes sessions,
    Optional<Path> churn) {
  private static final int MAX_NODES = 100_000;
  private static final int MAX_LOOKUPS = 10_000_000;
  private static final double MAX_LOSS = 0.5;
  private static final Duration MAX_DURATION = Duration.ofDays(7);
  private static final Duration MIN_SESSION = Duration.ofSeconds(1);

  public OverlayPlan {
    CountLimits.check("--nodes", nodes, MAX_NODES);
    CountLimits.check("--lookups", lookups, 0, MAX_LOOKUPS);
    CountLimits.check("--duration", duration, MAX_DURATION);
    if (!(loss >= 0 && loss <= MAX_LOSS)) {
      throw new IllegalArgumentException(
          "--loss must be between 0 and " + MAX_LOSS + ", was " + loss);
    }
    if (session.isPresent() && session.get().compareTo(MIN_SESSION) < 0) {
      throw new IllegalArgumentException(
          "--session must be at least 1s, was " + DurationText.of(session.get()));
    }
    if (session.isPresent() && churn.isPresent()) {
      throw new IllegalArgumentException("--session and --churn cannot be combined");
    }
    if (session.isEmpty() && sessions != NodeLifetimes.EXPONENTIAL) {
      throw new IllegalArgumentException(
          "--sessions (the distribution of node lifetimes) requires --session (their mean)");
    }
  }
}
