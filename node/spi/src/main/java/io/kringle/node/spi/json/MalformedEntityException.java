package io.kringle.node.spi.json;

/** Signals that a stored value is not JSON or does not match the requested type. */
public final class MalformedEntityException extends RuntimeException {

  MalformedEntityException(String message, Throwable cause) {
    super(message, cause);
  }
}
