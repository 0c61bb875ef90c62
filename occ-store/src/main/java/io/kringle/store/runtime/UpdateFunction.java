package io.kringle.store.runtime;

import io.kringle.ServiceException;
import io.kringle.StoreEntry;
import io.kringle.Update;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Demand;
import io.kringle.node.spi.FailureDetails;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.admission.CallWindows;
import io.kringle.node.spi.admission.Lane;
import io.kringle.spi.MediaType;
import io.kringle.store.protocol.KeyValues;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs the application's function for one read-modify-write, and translates its exceptions.
 *
 * @param details receives the exception if the function throws
 * @param demand once it is stopped, the function does not begin again, and its result is not
 *     written
 * @param isGuarded whether each attempt raises a fence, even if it conflicts or writes nothing
 */
record UpdateFunction(
    Function<StoreEntry, Update<byte[]>> change,
    FailureDetails details,
    Demand demand,
    boolean isGuarded) {
  private static final Failure CANCELLED = Failure.of(Failure.Kind.CLOSED, "was cancelled");
  private static final ThreadLocal<Boolean> IS_RUNNING = ThreadLocal.withInitial(() -> false);

  /** An update within a function passes no window, whose places the outer updates may hold. */
  static Lane lane() {
    return IS_RUNNING.get() ? Lane.NONE : Lane.of("update");
  }

  /** Tells an invalid value in an update from an exception of the application's function. */
  static final class InvalidValueException extends RuntimeException {
    InvalidValueException(RuntimeException cause) {
      super(cause.getMessage(), cause);
    }
  }

  /** Returns a resolver that runs on a handler thread, and passes its result back to the stack. */
  KeyValues.AsyncResolver on(
      Executor threads, CallQueue calls, ProtocolStack stack, Consumer<?> call) {
    return (current, done) -> {
      if (!isGuarded) {
        // An earlier attempt has conflicted, if there was one.
        demand.retractEffect();
      }
      threads.execute(() -> {
        Result<Update<Bytes>> made =
            demand.isStopped() ? Result.failed(CANCELLED) : resolve(current);
        calls.enter(
            stack,
            () -> {
              CallWindows.resume(call);
              done.accept(!made.isOk() || demand.beginEffect() ? made : Result.failed(CANCELLED));
            });
      });
    };
  }

  // Justification for the broad catch: the caller of the update gets the exception as a cause.
  @SuppressWarnings("IllegalCatch")
  private Result<Update<Bytes>> resolve(KeyValues.Entry current) {
    IS_RUNNING.set(true);
    try {
      return Result.ok(checked(change.apply(current.toStoreEntry())).map(Bytes::of));
    } catch (InvalidValueException invalid) {
      details.setCause(invalid);
      return Result.failed(Failure.Kind.INVALID, "failed: " + invalid.getMessage());
    } catch (Throwable thrown) {
      if (ApiFailures.cause(thrown) instanceof ServiceException expected) {
        details.setException(() -> expected);
      } else {
        details.setCause(thrown);
      }
      return Result.failed(Failure.Kind.REFUSED, "threw " + ApiFailures.reason(thrown));
    } finally {
      IS_RUNNING.remove();
    }
  }

  /** On the event loop, a malformed content type would look like a violated invariant. */
  private static Update<byte[]> checked(Update<byte[]> update) {
    try {
      MediaType.check(update.contentType(Optional.empty()));
      return update;
    } catch (IllegalArgumentException malformed) {
      throw new InvalidValueException(malformed);
    }
  }
}
