package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Failure;
import io.kringle.common.Result;

/** Unwraps results, and fails the test if a result is of the other kind. */
public final class Outcomes {
  private Outcomes() {}

  public static <T> T valueOf(Result<T> result) {
    assertThat(result).isInstanceOf(Result.Ok.class);
    return ((Result.Ok<T>) result).value();
  }

  public static Failure failureOf(Result<?> result) {
    assertThat(result).isInstanceOf(Result.Failed.class);
    return ((Result.Failed<?>) result).failure();
  }

  public static Failure.Kind kindOf(Result<?> result) {
    return failureOf(result).kind();
  }
}
