package io.kringle.node.spi.json;

/** Signals that a stored value cannot be deserialized as the requested type. */
public final class MalformedEntityException extends RuntimeException {

  MalformedEntityException(String message, Throwable cause) {
    super(message, cause);
  }
}
