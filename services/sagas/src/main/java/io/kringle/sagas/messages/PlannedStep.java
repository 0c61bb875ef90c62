package io.kringle.sagas.messages;

import io.kringle.Names;
import io.kringle.TaskOptions;
import io.kringle.common.Ranges;
import io.kringle.ring.UnknownFields;
import io.kringle.tasks.messages.QueueItem;
import java.time.Duration;
import java.util.Optional;

/**
 * The stored definition of one step of a saga: its name, and the retry policies of the step and its
 * compensation.
 */
public record PlannedStep(
    String name, Attempts action, Optional<Attempts> compensation, UnknownFields unknown) {
  public PlannedStep {
    // The name is part of item keys and queue names. Only definitions restrict its characters.
    Ranges.within("the length of a saga step's name", name.length(), 1, SagaLimits.MAX_STEP_LENGTH);
    Names.check(name);
    unknown.checkSize();
  }

  /** Creates a step whose tasks have the attempts, timeouts and retry policies of these options. */
  public static PlannedStep of(
      String name, TaskOptions action, Optional<TaskOptions> compensation) {
    SagaLimits.checkStepName(name);
    return new PlannedStep(
        name, Attempts.of(action), compensation.map(Attempts::of), UnknownFields.NONE);
  }

  /** The options of the task that runs a step or a compensation. */
  public record Attempts(
      int max, long timeoutMillis, Optional<QueueItem.Retries> retries, UnknownFields unknown) {
    public Attempts {
      unknown.checkSize();
      Ranges.within("the number of attempts", max, 1, TaskOptions.MAX_ATTEMPTS);
      Ranges.within("a timeout", timeoutMillis, 1, TaskOptions.MAX_DURATION.toMillis());
    }

    static Attempts of(TaskOptions options) {
      return new Attempts(
          options.maxAttempts(),
          options.timeout().toMillis(),
          options.retryPolicy().map(QueueItem.Retries::of),
          UnknownFields.NONE);
    }

    TaskOptions toApi() {
      TaskOptions options =
          TaskOptions.DEFAULT.maxAttempts(max).timeout(Duration.ofMillis(timeoutMillis));
      return retries.map(policy -> options.retryPolicy(policy.toApi())).orElse(options);
    }
  }
}
