package io.kringle.node.files;

/**
 * Signals that a node's stored data is unusable, so that the node must start as a new member and
 * copy the data from other replicas.
 */
public final class RecordsLostException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  RecordsLostException(String message) {
    super(message);
  }
}
