package io.kringle.node;

import io.kringle.KringleException;
import io.kringle.ring.Failure;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Collects the details of one call's failure that a {@link Failure} cannot carry. Thread-safe. */
final class FailureDetails {
  private volatile @Nullable Duration retryAfter;
  private volatile @Nullable Throwable cause;

  void setRetryAfter(Duration time) {
    retryAfter = time;
  }

  void setCause(Throwable thrown) {
    cause = thrown;
  }

  /** Returns the exception with which the call's stage fails. */
  KringleException exception(Failure failure) {
    Duration time = retryAfter;
    if (time != null) {
      return KringleException.overloaded(failure.message(), time);
    }
    Throwable thrown = cause;
    return thrown == null ? ApiFailures.of(failure) : ApiFailures.of(failure, thrown);
  }
}
