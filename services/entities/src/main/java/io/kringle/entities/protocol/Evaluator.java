package io.kringle.entities.protocol;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.entities.protocol.HostedType.Transition;
import java.util.Optional;

/** Gives one {@link EntityBatch} the effects of its commands. */
interface Evaluator {
  Result<Transition> handle(Optional<Bytes> state, Bytes command);

  /** Whether it can handle a command now. Otherwise the batch ends before that command. */
  default boolean isReady(Optional<Bytes> state, Bytes command) {
    return true;
  }

  /** Returns the node's monotonic time. */
  long nanos();

  /** Returns the time by which the batch decides what is due, and what has waited too long. */
  default long decisionNanos() {
    return nanos();
  }
}
