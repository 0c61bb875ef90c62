package io.kringle.entities.protocol;

import io.kringle.EntityType;
import io.kringle.HostedName;
import io.kringle.UnfinishedException;
import io.kringle.common.Failure;
import io.kringle.common.HandlerProgress;
import io.kringle.common.Result;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.protocol.WatchedHandler.Overdue;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.Handlers;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Runs work that calls a durable entity's handler, on a handler thread of this node. If a command
 * exceeds its {@link TimeLimit}, the thread may never return, so another one repeats the work.
 *
 * @param isWanted is asked before a repetition
 * @param done runs at most once, in a step. It gets {@code UNAVAILABLE} if the work itself has
 *     failed, for example for lack of memory, and {@code OUTCOME_UNKNOWN} if a program that had a
 *     command was lost
 */
record WatchedRun<T>(
    HostContext host,
    HostedType.Durable type,
    EntityId entity,
    Function<Evaluator, T> work,
    BooleanSupplier isWanted,
    Consumer<Result<T>> done) {
  void start() {
    progress().begun(host.world().now(), Duration.ZERO);
    start(List.of());
  }

  private HandlerProgress progress() {
    return host.hosts().progress(HostedName.Kind.ENTITY, entity.type());
  }

  private void start(List<Overdue> overdue) {
    CallWatch watch = type.watch();
    TimeLimit limit =
        new TimeLimit(
            host.world(),
            watch,
            command -> {
              if (isWanted.getAsBoolean()) {
                long began = watch.nanos() - EntityType.MAX_HANDLER_TIME.toNanos();
                start(
                    Stream.concat(overdue.stream(), Stream.of(new Overdue(command, began)))
                        .toList());
              }
            });
    Consumer<Result<T>> finish =
        result ->
            host.inStep()
                .accept(() -> {
                  if (limit.stop()) {
                    if (result.isOk() && overdue.isEmpty()) {
                      progress().finished();
                    }
                    done.accept(result);
                  }
                });
    limit.start();
    type.execute(() ->
        Handlers.call(
            () -> finish.accept(run(new WatchedHandler(type, entity.key(), watch, overdue))),
            thrown -> finish.accept(failed(thrown))));
  }

  private Result<T> run(Evaluator handler) {
    try {
      return Result.ok(work.apply(handler));
    } catch (UnfinishedException gone) {
      return gone.hasStarted()
          ? Result.failed(Failure.Kind.OUTCOME_UNKNOWN, ApiFailures.reason(gone))
          : failed(gone);
    }
  }

  private Result<T> failed(Throwable thrown) {
    return Result.failed(Failure.Kind.UNAVAILABLE, ApiFailures.reason(thrown));
  }
}
