package io.kringle.entities.runtime;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.HeapShares;
import io.kringle.common.Result;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Command;
import io.kringle.entities.messages.EntityMessage.Handled;
import io.kringle.entities.protocol.EntitiesLayer;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.ServiceErrors;
import io.kringle.node.spi.admission.InFlightRequests;
import io.kringle.node.spi.admission.Lane;
import io.kringle.node.spi.json.PayloadTypes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Passes commands for entities from the application to the node, within limits. Thread-safe. */
final class OutgoingCommands {
  private static final Duration RETRY_AFTER = Duration.ofMillis(100);

  final CallQueue calls;
  private final PayloadTypes types;

  /** Keeps one type from using all of the node's calls, and one entity all of its type's. */
  private final FairShare share;

  private final InFlightRequests inFlight = new InFlightRequests();

  OutgoingCommands(CallQueue calls, PayloadTypes types) {
    this.types = types;
    this.calls = calls;
    share = new FairShare(calls.limit(), HeapShares.ENTITY_COMMANDS.bytes());
  }

  /** Completes when the commands that were sent so far have ended. */
  CompletionStage<Void> drain() {
    return inFlight.stop();
  }

  KringleFuture<Optional<Bytes>> send(EntityId entity, Command command, Duration timeout) {
    int bytes = command.payload().size();
    if (!share.tryTake(entity.type(), entity.key(), bytes)) {
      return calls.failed(
          KringleException.overloaded(
              "this node has sent too many commands: "
                  + share.describe(entity.type(), entity.key()),
              RETRY_AFTER));
    }
    boolean isCounted = inFlight.tryBegin();
    ServiceErrors.Receiver errors = new ServiceErrors.Receiver(types);
    long begun = calls.nanos();
    CompletableFuture<Void> cancelled = new CompletableFuture<>();
    KringleFuture<Optional<Bytes>> result =
        calls.ask(
            "entity",
            new Lane(entity.type() + " entity", entity, timeout, true),
            failure -> exception(failure, errors),
            (stack, done) -> {
              Runnable cancel =
                  stack
                      .layer(EntitiesLayer.class)
                      .send(
                          entity,
                          command,
                          calls.timeLeft(begun, timeout),
                          outcome -> done.accept(outcome.then(handled -> reply(handled, errors))));
              var unused = cancelled.thenRun(() -> calls.enter(stack, cancel));
            });
    calls.whenCancelled(result, () -> cancelled.complete(null));
    var unused =
        result
            .onLoop()
            .whenComplete(
                (reply, failure) -> {
                  share.release(entity.type(), entity.key(), bytes);
                  if (isCounted) {
                    inFlight.end();
                  }
                });
    return result;
  }

  private static Result<Optional<Bytes>> reply(Handled handled, ServiceErrors.Receiver errors) {
    return handled.isError()
        ? errors.failed(handled.errorCode(), handled.reply().orElse(Bytes.EMPTY))
        : Result.ok(handled.reply());
  }

  private static KringleException exception(Failure failure, ServiceErrors.Receiver errors) {
    return failure.kind() == Failure.Kind.OVERLOADED
        ? KringleException.overloaded(failure.message(), RETRY_AFTER)
        : errors.exception(failure);
  }
}
