package io.kringle.entities.runtime;

import io.kringle.EntityType;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.entities.messages.EntityMessage.Failed;
import io.kringle.entities.messages.EntityMessage.Handled;
import io.kringle.entities.messages.EntityMessage.Outcome;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.ServiceErrors;
import io.kringle.node.spi.json.MalformedEntityException;
import io.kringle.node.spi.json.PayloadType;
import io.kringle.node.spi.json.PayloadTypes;
import java.util.Optional;
import java.util.function.Consumer;

/** Serializes the values of entities within their size limit. */
final class EntityPayloads {
  private EntityPayloads() {}

  /** Wraps a serialized value, or throws {@link TooLargeException}. */
  static Bytes limited(String name, byte[] value) {
    if (value.length > EntityType.MAX_VALUE_BYTES) {
      throw new TooLargeException(name, value.length);
    }
    return Bytes.of(value);
  }

  /** Like {@link #limited}, for a value that is stored and would block its entity if unreadable. */
  static Bytes readable(String name, PayloadType<?> type, byte[] value) {
    Bytes limited = limited(name, value);
    try {
      type.read(value);
    } catch (MalformedEntityException unreadable) {
      throw new IllegalArgumentException(
          name + " could not be read back: " + unreadable.getMessage(), unreadable);
    }
    return limited;
  }

  /** Describes an exception of an entity's code, or of the serialization of its result. */
  static Failure failure(Throwable thrown) {
    return thrown instanceof TooLargeException large
        ? Failure.of(Failure.Kind.TOO_LARGE, String.valueOf(large.getMessage()))
        : Failure.of(Failure.Kind.REFUSED, "the entity failed: " + ApiFailures.reason(thrown));
  }

  /**
   * Returns the outcome for an exception of an entity's code, and logs any but an expected error.
   */
  static Outcome outcome(Throwable thrown, PayloadTypes types, Consumer<Throwable> log) {
    return ServiceErrors.outcome(
        thrown, types, (code, body) -> new Handled(Optional.of(body), code), bug -> bug(bug, log));
  }

  private static Failed bug(Throwable thrown, Consumer<Throwable> log) {
    log.accept(thrown);
    return Failed.of(failure(thrown));
  }

  static Failure invalidCommand(MalformedEntityException mismatch) {
    return Failure.of(Failure.Kind.INVALID, "invalid command: " + mismatch.getMessage());
  }

  /** Signals that a value exceeds {@link EntityType#MAX_VALUE_BYTES}. */
  static final class TooLargeException extends RuntimeException {
    TooLargeException(String name, int bytes) {
      super(name + " has " + bytes + " bytes; the maximum is " + EntityType.MAX_VALUE_BYTES);
    }
  }
}
