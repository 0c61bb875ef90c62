package io.kringle;

import java.util.Objects;

/**
 * A task with its options, for {@link KringleQueue#enqueueAll}.
 *
 * @param <T> the type of the task
 */
public record TaskRequest<T>(T task, TaskOptions options) {
  /** Rejects null. */
  public TaskRequest {
    Objects.requireNonNull(task, "the task is null");
    Objects.requireNonNull(options, "the options are null");
  }
}
