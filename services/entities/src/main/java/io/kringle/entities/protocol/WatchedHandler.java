package io.kringle.entities.protocol;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.entities.protocol.HostedType.Transition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Calls the handler of a durable entity under its {@link TimeLimit}, during one run of some work.
 */
final class WatchedHandler implements Evaluator {
  private final HostedType.Durable type;
  private final String key;
  private final CallWatch watch;
  private final List<Overdue> overdue;

  /** The overdue commands that this run has not reached, oldest first. */
  private final List<Overdue> ahead;

  /** A command that has exceeded the limit in an earlier run, and the time when it began. */
  record Overdue(Bytes command, long began) {
    // Justification: an equal command of another call has not exceeded the limit.
    @SuppressWarnings("ReferenceEquality")
    boolean isOf(Bytes other) {
      return command == other;
    }
  }

  WatchedHandler(HostedType.Durable type, String key, CallWatch watch, List<Overdue> overdue) {
    this.type = type;
    this.key = key;
    this.watch = watch;
    this.overdue = overdue;
    ahead = new ArrayList<>(overdue);
  }

  @Override
  public Result<Transition> handle(Optional<Bytes> state, Bytes command) {
    ahead.removeIf(slow -> slow.isOf(command));
    if (overdue.stream().anyMatch(slow -> slow.isOf(command)) || !watch.enter(command)) {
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

  /** An overdue command must fail for that reason, even if it was cancelled after it began. */
  @Override
  public long decisionNanos() {
    return ahead.isEmpty() ? nanos() : ahead.get(0).began();
  }
}
