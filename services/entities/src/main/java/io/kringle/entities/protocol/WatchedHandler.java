package io.kringle.entities.protocol;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.entities.protocol.HostedType.Transition;
import java.util.List;
import java.util.Optional;

/**
 * Calls the handler of a durable entity under its {@link TimeLimit}, during one run of some work.
 *
 * @param overdue the commands that have exceeded the limit in earlier runs of the work
 */
record WatchedHandler(HostedType.Durable type, String key, CallWatch watch, List<Bytes> overdue)
    implements Evaluator {
  // Justification: an equal command of another call has not exceeded the limit.
  @SuppressWarnings("ReferenceEquality")
  @Override
  public Result<Transition> handle(Optional<Bytes> state, Bytes command) {
    if (overdue.stream().anyMatch(slow -> slow == command) || !watch.enter(command)) {
      return Result.failed(TimeLimit.EXCEEDED);
    }
    try {
      return type.handle(key, state, command);
    } finally {
      watch.exit();
    }
  }

  @Override
  public long nanos() {
    return watch.nanos();
  }
}
