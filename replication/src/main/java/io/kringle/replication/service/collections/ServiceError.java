package io.kringle.replication.service.collections;

/** Presents an {@link Error} of a collection's handler to the code that reports exceptions. */
final class ServiceError extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ServiceError(Throwable error) {
    super(error);
    setStackTrace(error.getStackTrace());
  }

  // Justification: operators need the name of the error, and not that of its wrapper.
  @SuppressWarnings("OverrideThrowableToString")
  @Override
  public String toString() {
    return String.valueOf(getCause());
  }
}
