package io.kringle.replication.service.collections;

/** Wraps an {@link Error} of a replicated service's handler, to report it as an exception. */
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
