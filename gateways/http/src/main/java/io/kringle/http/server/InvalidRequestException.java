package io.kringle.http.server;

/** A request that violates HTTP/1.1, after which the connection cannot be used. */
final class InvalidRequestException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;

  InvalidRequestException(int status, String message) {
    super(message, null, false, false);
    this.status = status;
  }

  int status() {
    return status;
  }
}
