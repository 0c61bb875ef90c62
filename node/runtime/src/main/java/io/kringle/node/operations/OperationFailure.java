package io.kringle.node.operations;

/** Ends a backup, a restore or a rebalancing, with a one-line message for the operator. */
public final class OperationFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  OperationFailure(String line) {
    super(line, null, false, false);
  }

  /** Adds to the message of an endpoint's failure what that failure means for the operation. */
  OperationFailure(String consequence, RuntimeException cause) {
    super(consequence + ": " + cause.getMessage(), cause, false, false);
  }
}
