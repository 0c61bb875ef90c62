package io.kringle.storage;

import java.io.IOException;

/**
 * Signals that a file, or a record of the write-ahead log, is corrupt or missing. A log that ends
 * in the middle of a record is not corrupt: a crash leaves it so, and that record was never
 * reported as durable.
 */
public final class DamagedStorageException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception. The message should name the directory. */
  public DamagedStorageException(String message) {
    super(message);
  }

  /** Creates the exception with the error of the engine. */
  public DamagedStorageException(String message, Throwable cause) {
    super(message, cause);
  }
}
