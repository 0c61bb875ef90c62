package io.kringle.spi;

/**
 * Reports that a remote client, such as an HTTP worker, failed to handle a call or task. The
 * message is used verbatim as the failure reason. The node does not log the exception, because the
 * relevant stack trace is in the client's process.
 */
public final class ClientFailureException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception without a stack trace. */
  public ClientFailureException(String reason) {
    super(reason, null, false, false);
  }
}
