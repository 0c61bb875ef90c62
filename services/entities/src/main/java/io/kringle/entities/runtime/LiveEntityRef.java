package io.kringle.entities.runtime;

import io.kringle.CallOptions;
import io.kringle.EntityRef;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.common.Bytes;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Command;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.json.MalformedEntityException;
import io.kringle.node.spi.json.PayloadType;
import java.util.Objects;
import java.util.Optional;

/** Implements {@link EntityRef}: serializes commands and deserializes replies. */
record LiveEntityRef<C, R>(
    OutgoingCommands outgoing,
    String type,
    String key,
    PayloadType<C> commands,
    PayloadType<R> replies)
    implements EntityRef<C, R> {
  @Override
  public KringleFuture<R> ask(C command, CallOptions options) {
    return outgoing.calls.decode(send(command, true, options), replies, this::read);
  }

  @Override
  public KringleFuture<Void> tell(C command, CallOptions options) {
    return outgoing.calls.expose(send(command, false, options).onLoop().thenAccept(reply -> {}));
  }

  private KringleFuture<Optional<Bytes>> send(C command, boolean needsReply, CallOptions options) {
    Objects.requireNonNull(command, "the command is null");
    return outgoing.calls.validating(
        () -> {
          try {
            Bytes payload = EntityPayloads.limited("the command", commands.write(command));
            return outgoing.send(
                new EntityId(type, key),
                new Command(payload, needsReply, options.idempotencyKey().orElse("")),
                options.timeout());
          } catch (EntityPayloads.TooLargeException large) {
            return outgoing.calls.failed(ApiFailures.of(EntityPayloads.failure(large)));
          }
        });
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
