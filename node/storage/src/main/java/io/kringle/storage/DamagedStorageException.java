package io.kringle.storage;

import java.io.IOException;

/**
 * The disk does not hold what was written to it: a record of the write-ahead log, or a file, has
 * changed or is missing. A log that ends in the middle of a record is not damaged: a crash leaves
 * it so, and that last record was never reported as durable.
 */
public final class DamagedStorageException extends IOException {
  private static final long serialVersionUID = 1L;

  private final boolean onlyTorn;

  /** Damage as the message describes it; the message names the directory. */
  public DamagedStorageException(String message) {
    super(message);
    onlyTorn = false;
  }

  DamagedStorageException(String message, Throwable cause, boolean onlyTorn) {
    super(message, cause);
    this.onlyTorn = onlyTorn;
  }

  /** Whether the only fault is a log that ends in the middle of a record. */
  boolean isOnlyTorn() {
    return onlyTorn;
  }
}
