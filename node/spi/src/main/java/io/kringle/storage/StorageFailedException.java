package io.kringle.storage;

import java.io.IOException;

/**
 * Signals that a storage cannot be opened or read now, although its data is not known to be
 * damaged. The cause, such as a full disk or an I/O error, may pass.
 */
public final class StorageFailedException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with the error of the engine. The message should name the directory. */
  public StorageFailedException(String message, Throwable cause) {
    super(message, cause);
  }
}
