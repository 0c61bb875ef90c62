package io.kringle.tasks.runtime;

import io.kringle.TaskContext;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Runs one attempt of a task on a handler thread. */
@FunctionalInterface
public interface AttemptHandler {
  /** Returns the result, if any. An exception or a failed stage fails the attempt. */
  CompletionStage<Optional<?>> run(byte[] body, TaskContext context);
}
