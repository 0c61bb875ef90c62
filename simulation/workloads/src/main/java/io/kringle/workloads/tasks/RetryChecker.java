package io.kringle.workloads.tasks;

import io.kringle.RetryPolicy;
import io.kringle.sim.SeededRandom;
import io.kringle.tasks.TaskPerformer.Outcome;
import io.kringle.tasks.TaskPerformer.Run;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks in a simulation that a failed task is retried no sooner than its handler or its retry
 * policy allows, and never after a final failure. This holds under all faults, for every failure
 * that the queue has not discarded.
 */
final class RetryChecker {

  private static final Duration SOONEST = Duration.ofMillis(1);
  private static final Duration MAX_DELAY = Duration.ofSeconds(3);
  private static final List<Double> FACTORS = List.of(1.0, 1.5, 3.0);
  private static final List<Double> JITTERS = List.of(0.0, 0.25, 1.0);
  private static final double IS_FINAL = 0.15;
  private static final double HAS_DELAY = 0.25;

  /** The policy of tasks that have none. */
  RetryPolicy queuePolicy = RetryPolicy.DEFAULT;

  private final Map<AttemptId, FailedAttempt> failures = new HashMap<>();

  /** The tokens of the attempts that timed out, or that a leader has tried to reassign. */
  private final Set<Long> discarded = new HashSet<>();

  private record AttemptId(String body, int number) {}

  private record FailedAttempt(long token, Outcome.Failed outcome, long at) {}

  static RetryPolicy drawPolicy(SeededRandom random) {
    Duration initial = random.between(SOONEST, MAX_DELAY);
    Duration max = initial.plus(random.between(SOONEST, MAX_DELAY));
    return new RetryPolicy(initial, random.pick(FACTORS), max, random.pick(JITTERS));
  }

  static Outcome drawFailure(SeededRandom random) {
    boolean isFinal = random.chance(IS_FINAL);
    Optional<Duration> delay =
        !isFinal && random.chance(HAS_DELAY)
            ? Optional.of(random.between(SOONEST, MAX_DELAY))
            : Optional.empty();
    return new Outcome.Failed("bad luck", isFinal, delay);
  }

  void failed(Run run, Outcome.Failed outcome, long now) {
    failures.put(
        new AttemptId(run.body().toUtf8(), run.attempt()),
        new FailedAttempt(run.token(), outcome, now));
  }

  void discard(long token) {
    discarded.add(token);
  }

  boolean hasFailedFinally(String body, int attempt) {
    FailedAttempt failure = failures.get(new AttemptId(body, attempt));
    return failure != null && failure.outcome().isFinal();
  }

  /** Describes why an attempt must not start now, if so. */
  Optional<String> violation(Run run, Optional<RetryPolicy> ownPolicy, long now) {
    FailedAttempt last = failures.get(new AttemptId(run.body().toUtf8(), run.attempt() - 1));
    if (last == null || discarded.contains(last.token())) {
      return Optional.empty();
    }
    if (last.outcome().isFinal()) {
      return Optional.of(run + " is a retry, although the previous failure was not retryable");
    }
    RetryPolicy policy = ownPolicy.orElse(queuePolicy);
    long shortest = (long) (policy.delayAfter(run.attempt() - 1).toNanos() * (1 - policy.jitter()));
    long delay = last.outcome().retryAfter().map(Duration::toNanos).orElse(shortest);
    long early = delay - (long) ((now - last.at()) * TaskChecker.FASTEST_CLOCK);
    return early > 0
        ? Optional.of("%s is a retry that began %d ms early".formatted(run, early / 1_000_000))
        : Optional.empty();
  }
}
