package io.kringle.entities.runtime;

import io.kringle.CallOptions;
import io.kringle.EntityRef;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Command;
import io.kringle.entities.messages.EntityMessage.Handled;
import io.kringle.entities.protocol.EntitiesLayer;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.Envelope;
import io.kringle.node.spi.FailureDetails;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.OutgoingRequests;
import io.kringle.node.spi.admission.Lane;
import io.kringle.node.spi.json.MalformedEntityException;
import io.kringle.node.spi.json.PayloadType;
import io.kringle.node.spi.observe.ApiOperation;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/** Implements {@link EntityRef}: serializes commands and deserializes replies. */
record LiveEntityRef<C, R>(
    NodeContext node,
    OutgoingRequests outgoing,
    String type,
    String key,
    PayloadType<C> commands,
    PayloadType<R> replies)
    implements EntityRef<C, R> {
  @Override
  public KringleFuture<R> ask(C command, CallOptions options) {
    return node.calls().decode(send(command, true, options), replies, this::read);
  }

  @Override
  public KringleFuture<Void> tell(C command, CallOptions options) {
    return node.calls().expose(send(command, false, options).onLoop().thenAccept(reply -> {}));
  }

  private KringleFuture<Optional<Bytes>> send(C command, boolean needsReply, CallOptions options) {
    Objects.requireNonNull(command, "the command is null");
    return node.calls()
        .validating(() -> {
          try {
            String once = options.idempotencyKey().orElse("");
            byte[] bytes = once.isEmpty() ? commands.write(command) : commands.writeStable(command);
            Bytes payload = EntityPayloads.limited("the command", bytes);
            EntityId entity = new EntityId(type, key);
            ApiOperation operation = ApiOperation.call("entity", type, key);
            long fingerprint =
                once.isEmpty() ? RequestKey.UNCHECKED : RequestKey.fingerprintOf(bytes);
            return node.calls()
                .tracing()
                .send(
                    operation,
                    options.headers(),
                    headers ->
                        send(
                            operation,
                            entity,
                            new Command(
                                Envelope.seal(headers, payload), needsReply, once, fingerprint),
                            options.timeout()));
          } catch (EntityPayloads.TooLargeException large) {
            return node.calls().failed(ApiFailures.of(EntityPayloads.failure(large)));
          }
        });
  }

  private KringleFuture<Optional<Bytes>> send(
      ApiOperation operation, EntityId entity, Command command, Duration timeout) {
    FailureDetails details = new FailureDetails();
    long begun = node.calls().nanos();
    return outgoing.send(
        operation,
        new Lane(type + " entity", entity, timeout, true),
        new OutgoingRequests.Charge(type, Optional.of(key), command.payload().size()),
        failure ->
            failure.kind() == Failure.Kind.OVERLOADED
                ? KringleException.overloaded(failure.message(), OutgoingRequests.RETRY_AFTER)
                : details.exception(failure),
        (stack, done) -> {
          Duration left = node.calls().timeLeft(begun, timeout);
          return stack
              .layer(EntitiesLayer.class)
              .send(
                  entity,
                  command,
                  left,
                  outcome -> done.accept(outcome.then(handled -> reply(handled, details))));
        });
  }

  private Result<Optional<Bytes>> reply(Handled handled, FailureDetails details) {
    return handled.isError()
        ? details.serviceError(
            handled.errorCode(), handled.reply().orElse(Bytes.EMPTY), node.payloadTypes())
        : Result.ok(handled.reply());
  }

  private R read(Optional<Bytes> reply) {
    if (reply.isEmpty()) {
      throw new KringleException(
          KringleException.Kind.INVALID,
          "the earlier command with this idempotency key was handled without a reply");
    }
    try {
      return replies.read(reply.get().array());
    } catch (MalformedEntityException mismatch) {
      throw new KringleException(
          KringleException.Kind.INVALID,
          "the command was handled, but its reply is invalid: " + mismatch.getMessage(),
          mismatch);
    }
  }

  @Override
  public String toString() {
    return type + '/' + key;
  }
}
