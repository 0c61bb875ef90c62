package io.kringle.tasks;

import io.kringle.RetryPolicy;
import io.kringle.common.SettingRules;
import java.time.Duration;

/**
 * The settings of task queues, below {@code kringle.tasks}.
 *
 * @param workerLease how long a worker may be silent before its attempts count as lost
 * @param retention how long the outcomes of finished tasks are retained
 * @param maxRetained the number of outcomes that a partition lists
 * @param maxDead the number of dead tasks at which a partition refuses new tasks
 */
public record TasksConfig(
    Duration workerLease, Duration retention, int maxRetained, int maxDead, Backoff backoff) {
  /** Leaves time for a long poll of a worker, and for a retry of it. */
  public static final Duration MIN_LEASE = Duration.ofSeconds(4);

  private static final Duration MAX_LEASE = Duration.ofHours(1);
  private static final int MAX_RETAINED = 100_000;

  public TasksConfig {
    SettingRules.require(
        workerLease.compareTo(MIN_LEASE) >= 0 && workerLease.compareTo(MAX_LEASE) <= 0,
        "worker-lease",
        "must be between 4s and 1h",
        workerLease);
    SettingRules.requireTime("retention", retention);
    SettingRules.requireBetween("max-retained", maxRetained, 1, MAX_RETAINED);
    SettingRules.requireBetween("max-dead", maxDead, 1, Integer.MAX_VALUE);
  }

  /** The exponential back-off between the attempts of a task. */
  public record Backoff(Duration initial, Duration max) {
    public Backoff {
      SettingRules.requireTime("initial", initial);
      SettingRules.requireTime("max", max);
      SettingRules.requireNotShorter("max", max, "initial", initial);
    }

    /** Returns the policy of tasks that have none, and whose queue has none. */
    public RetryPolicy policy() {
      return RetryPolicy.exponential(initial, max);
    }
  }
}
