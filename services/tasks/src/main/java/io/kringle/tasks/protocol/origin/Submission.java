package io.kringle.tasks.protocol.origin;

import io.kringle.common.Failure;
import java.util.Optional;

/**
 * Keeps the tasks of one enqueue call in order. After one has failed, no later task is sent to its
 * partition, because it would overtake the retry of the failed task.
 */
final class Submission {
  private Optional<Failure> abort = Optional.empty();

  void failed(Failure cause) {
    if (abort.isEmpty()) {
      // An unsent task was certainly not added, whatever became of the failed one.
      Failure.Kind kind =
          cause.kind() == Failure.Kind.OVERLOADED ? cause.kind() : Failure.Kind.UNAVAILABLE;
      abort =
          Optional.of(
              Failure.of(
                  kind, "not added, because another task of the batch failed: " + cause.message()));
    }
  }

  /** Returns the failure for tasks that have not been sent; empty if they may be sent. */
  Optional<Failure> abort() {
    return abort;
  }
}
