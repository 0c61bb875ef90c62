package io.kringle.storage.table;

import io.kringle.common.Result;

/** The successful outcome of an operation that returns no value. */
public final class Done {
  public static final Result<Void> RESULT = success();

  private Done() {}

  // Justification: Void has no instance, null is the only thing that a Result<Void> can hold.
  @SuppressWarnings("NullAway")
  private static Result<Void> success() {
    return Result.ok(null);
  }
}
