package io.kringle.node.spi;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import java.util.List;

/**
 * Corrects the result of a call during which a client has replaced its access token. A denial then
 * no longer proves that the call had no effect: the earlier token may have permitted an attempt
 * whose response was lost. Every layer that retries would otherwise have to know this.
 */
final class ReplacedToken {
  private ReplacedToken() {}

  /** Turns a denial into an unknown outcome, also for each item in the list of a batch. */
  // Justification: a failure has no value, so the list keeps the type of its items.
  @SuppressWarnings("unchecked")
  static <T> Result<T> correct(Result<T> result) {
    if (result instanceof Result.Ok<T> ok
        && ok.value() instanceof List<?> items
        && items.stream().anyMatch(Result.Failed.class::isInstance)) {
      return Result.ok((T) items.stream().map(item -> correct((Result<?>) item)).toList());
    }
    return result.denial().map(ReplacedToken::<T>inDoubt).orElse(result);
  }

  private static <T> Result<T> inDoubt(Failure denial) {
    return Result.failed(
        Failure.Kind.OUTCOME_UNKNOWN,
        "the access token was replaced during the call, and " + denial.message());
  }
}
