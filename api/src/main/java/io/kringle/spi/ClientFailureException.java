package io.kringle.spi;

/**
 * A failure of a handler that runs in a client of the node's server. The message becomes the reason
 * as it is. The node does not log it, because the stack that matters is in the client's process.
 */
public final class ClientFailureException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception without a stack trace. */
  public ClientFailureException(String reason) {
    super(reason, null, false, false);
  }
}
