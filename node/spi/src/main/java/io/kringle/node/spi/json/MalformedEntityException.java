package io.kringle.node.spi.json;

import java.util.Objects;

/** Signals that a stored value cannot be deserialized as the requested type. */
public final class MalformedEntityException extends RuntimeException {

  MalformedEntityException(String message, Throwable cause) {
    super(message, cause);
  }

  /**
   * Returns the message of Jackson's exception without its second line, which describes the source.
   */
  static String reason(Throwable e) {
    return Objects.requireNonNullElse(e.getMessage(), e.toString()).lines().findFirst().orElse("");
  }
}
