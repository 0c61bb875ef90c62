package io.kringle.store;

import io.kringle.KeyResult;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.Names;
import io.kringle.WriteResult;
import java.util.List;
import java.util.Optional;

/**
 * Turns the failures of single keys into the failure of a whole call. Most kinds promise that a
 * call had no effect, so one that may have written some keys fails with {@code OUTCOME_UNKNOWN}.
 * {@code FENCED} keeps its kind, because the caller must stop writing instead of trying again.
 */
public final class BatchFailure {
  private BatchFailure() {}

  /** Returns the results if no key has failed, and throws otherwise. */
  public static <T> List<KeyResult<T>> requireNone(List<KeyResult<T>> results) {
    Optional<KringleException> failure = of(results);
    if (failure.isPresent()) {
      throw failure.get();
    }
    return results;
  }

  /** Returns the failure of a call with these results of reads and writes, if a key has failed. */
  public static Optional<KringleException> of(List<? extends KeyResult<?>> results) {
    List<? extends KeyResult<?>> failed =
        results.stream().filter(each -> each.failure().isPresent()).toList();
    if (failed.isEmpty()) {
      return Optional.empty();
    }
    long written = written(results);
    Optional<KeyResult<?>> inDoubt = first(failed, Kind.OUTCOME_UNKNOWN);
    KeyResult<?> shown = first(failed, Kind.FENCED).or(() -> inDoubt).orElse(failed.getFirst());
    KringleException cause = shown.failure().orElseThrow();
    String message =
        "%d of %d keys failed%s; %s: %s"
            .formatted(
                failed.size(),
                results.size(),
                written == 0 ? "" : ", and " + written + " were written",
                Names.abbreviate(shown.key()),
                cause.getMessage());
    return Optional.of(
        written == 0
            ? new KringleException(cause.kind(), message, cause)
            : afterWrites(message, cause));
  }

  /** Returns the failure of a call that has written some keys. */
  public static KringleException afterWrites(String message, KringleException cause) {
    Kind kind = cause.kind() == Kind.FENCED ? Kind.FENCED : Kind.OUTCOME_UNKNOWN;
    return new KringleException(kind, message, cause);
  }

  /** Counts the keys that were written or deleted. */
  public static long written(List<? extends KeyResult<?>> results) {
    return results.stream()
        .filter(each -> each.value().orElse(null) instanceof WriteResult write && write.written())
        .count();
  }

  private static Optional<KeyResult<?>> first(List<? extends KeyResult<?>> failed, Kind kind) {
    return failed.stream()
        .filter(each -> each.failure().orElseThrow().kind() == kind)
        .<KeyResult<?>>map(each -> each)
        .findFirst();
  }
}
