package io.kringle.workloads.tasks;

import io.kringle.NonRetryableException;
import io.kringle.RetryAfterException;
import io.kringle.RetryPolicy;
import io.kringle.sim.SeededRandom;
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

  /**
   * The attempts that timed out, that a leader has tried to reassign, or that preceded a restore.
   */
  private final Set<AttemptId> discarded = new HashSet<>();

  private final Map<Long, AttemptId> byToken = new HashMap<>();

  private record AttemptId(String body, int number) {}

  private record FailedAttempt(RuntimeException outcome, long at) {}

  static RetryPolicy drawPolicy(SeededRandom random) {
    return drawPolicy(random, SOONEST, JITTERS);
  }

  /** Draws a policy that is slower than the default, because only early retries are noticed. */
  static RetryPolicy drawSlowPolicy(SeededRandom random) {
    return drawPolicy(random, MAX_DELAY.minusSeconds(1), JITTERS.subList(0, 2));
  }

  private static RetryPolicy drawPolicy(SeededRandom random, Duration min, List<Double> jitters) {
    Duration initial = random.between(min, MAX_DELAY);
    Duration max = initial.plus(random.between(SOONEST, MAX_DELAY));
    return new RetryPolicy(initial, random.pick(FACTORS), max, random.pick(jitters));
  }

  static RuntimeException drawFailure(SeededRandom random) {
    if (random.chance(IS_FINAL)) {
      return new NonRetryableException("bad luck");
    }
    return random.chance(HAS_DELAY)
        ? new RetryAfterException("bad luck", random.between(SOONEST, MAX_DELAY))
        : new IllegalStateException("bad luck");
  }

  void failed(TaskRun run, RuntimeException outcome, long now) {
    failures.put(new AttemptId(run.body(), run.attempt()), new FailedAttempt(outcome, now));
  }

  void assigned(long token, String body, int attempt) {
    byToken.put(token, new AttemptId(body, attempt));
  }

  void discard(long token) {
    Optional.ofNullable(byToken.get(token)).ifPresent(discarded::add);
  }

  void discard(TaskRun run) {
    discarded.add(new AttemptId(run.body(), run.attempt()));
  }

  boolean hasFailedFinally(String body, int attempt) {
    FailedAttempt failure = failures.get(new AttemptId(body, attempt));
    return failure != null && failure.outcome() instanceof NonRetryableException;
  }

  /** Describes why an attempt must not start now, if so. */
  Optional<String> violation(TaskRun run, Optional<RetryPolicy> ownPolicy, long now) {
    AttemptId previous = new AttemptId(run.body(), run.attempt() - 1);
    FailedAttempt last = failures.get(previous);
    if (last == null || discarded.contains(previous)) {
      return Optional.empty();
    }
    if (last.outcome() instanceof NonRetryableException) {
      return Optional.of(run + " is a retry, although the previous failure was not retryable");
    }
    RetryPolicy policy = ownPolicy.orElse(queuePolicy);
    long shortest = (long) (policy.delayAfter(run.attempt() - 1).toNanos() * (1 - policy.jitter()));
    long delay =
        last.outcome() instanceof RetryAfterException later ? later.delay().toNanos() : shortest;
    long early = delay - (long) ((now - last.at()) * TaskChecker.FASTEST_CLOCK);
    return early > 0
        ? Optional.of("%s is a retry that began %d ms early".formatted(run, early / 1_000_000))
        : Optional.empty();
  }
}
