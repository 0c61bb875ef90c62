package io.kringle.node.files;

/**
 * Signals that a node's records are unusable, but other replicas have them all, so the node starts
 * as a new member.
 */
public final class RecordsLostException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  RecordsLostException(String message) {
    super(message);
  }
}
