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
    Objects.requireNonNull(task, "task must not be null");
    Objects.requireNonNull(options, "options must not be null");
  }
}
