package io.kringle.node.spi;

import io.kringle.KringleException;
import io.kringle.ServiceException;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.json.PayloadTypes;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Collects extra details of a failed API call for the exception it ends with. Thread-safe. */
public final class FailureDetails {
  private volatile @Nullable Duration retryAfter;
  private volatile @Nullable Throwable cause;
  private volatile @Nullable Supplier<KringleException> exception;

  public void setRetryAfter(Duration time) {
    retryAfter = time;
  }

  public void setCause(Throwable thrown) {
    cause = thrown;
  }

  /** Replaces the exception that would be derived from the failure. */
  public void setException(Supplier<KringleException> factory) {
    exception = factory;
  }

  /** Returns the result of a call whose handler has reported a {@link ServiceException}. */
  public <T> Result<T> serviceError(String code, Bytes body, PayloadTypes types) {
    if (!ServiceException.isCode(code) || body.size() > ServiceException.MAX_BODY_BYTES) {
      return Result.failed(Failure.Kind.INVALID, "the handler reported a malformed error");
    }
    setException(() -> ServiceErrors.received(code, body, types));
    return Result.failed(Failure.Kind.SERVICE_ERROR, code);
  }

  /** Returns the exception with which the call's stage fails. */
  public KringleException exception(Failure failure) {
    Supplier<KringleException> factory = exception;
    if (factory != null) {
      return factory.get();
    }
    Duration time = retryAfter;
    if (time != null) {
      return KringleException.overloaded(failure.message(), time);
    }
    Throwable thrown = cause;
    return thrown == null ? ApiFailures.of(failure) : ApiFailures.of(failure, thrown);
  }
}
