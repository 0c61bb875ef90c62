package io.kringle.node.files;

/**
 * A node cannot use its records any more, and the other members of its groups have all of them. It
 * starts as a new member.
 */
public final class RecordsLostException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * Makes an exception.
   *
   * @param message names the directory, the file and the position, as far as they are known
   */
  RecordsLostException(String message) {
    super(message);
  }
}
