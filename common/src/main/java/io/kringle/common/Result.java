package io.kringle.common;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** The outcome of an operation: a value or a failure. A callback receives exactly one. */
public sealed interface Result<T> {

  /** A successful result. */
  record Ok<T>(T value) implements Result<T> {}

  /** A failed result. */
  record Failed<T>(Failure failure) implements Result<T> {}

  static <T> Result<T> ok(T value) {
    return new Ok<>(value);
  }

  static <T> Result<T> failed(Failure failure) {
    return new Failed<>(failure);
  }

  static <T> Result<T> failed(Failure.Kind kind, String message) {
    return new Failed<>(new Failure(kind, message));
  }

  /** Returns all values, or the first failure. */
  static <T> Result<List<T>> all(List<Result<T>> results) {
    List<T> values = new ArrayList<>(results.size());
    for (Result<T> result : results) {
      if (result instanceof Failed<T> failed) {
        return failed(failed.failure());
      }
      values.add(((Ok<T>) result).value());
    }
    return ok(values);
  }

  /** Applies the function that matches the outcome. */
  default <R> R fold(
      Function<? super T, ? extends R> ifOk, Function<? super Failure, ? extends R> ifFailed) {
    return this instanceof Ok<T> ok
        ? ifOk.apply(ok.value())
        : ifFailed.apply(((Failed<T>) this).failure());
  }

  /** Transforms the value, and passes a failure through. */
  default <R> Result<R> map(Function<? super T, ? extends R> change) {
    return fold(value -> ok(change.apply(value)), Result::failed);
  }

  /** Applies a second operation to the value, and passes a failure through. */
  default <R> Result<R> then(Function<? super T, Result<R>> next) {
    return fold(next, Result::failed);
  }

  default boolean isOk() {
    return this instanceof Ok<T>;
  }

  /** Whether the operation has failed in this way. */
  default boolean hasFailed(Failure.Kind kind) {
    return this instanceof Failed<T> failed && failed.failure().kind() == kind;
  }

  /** Passes the value or the failure to its action. */
  default void ifOkOrElse(Consumer<? super T> ifOk, Consumer<Failure> ifFailed) {
    if (this instanceof Ok<T> ok) {
      ifOk.accept(ok.value());
    } else {
      ifFailed.accept(((Failed<T>) this).failure());
    }
  }

  /** Continues an asynchronous operation with the value, or completes it with the failure. */
  default <R> void proceed(Consumer<Result<R>> done, Consumer<? super T> next) {
    if (this instanceof Ok<T> ok) {
      next.accept(ok.value());
    } else {
      done.accept(failed(((Failed<T>) this).failure()));
    }
  }

  /**
   * Returns the failure if it is of the kind {@code PERMISSION_DENIED}, which no retry can change.
   */
  default Optional<Failure> denial() {
    return this instanceof Failed<T> failed
            && failed.failure().kind() == Failure.Kind.PERMISSION_DENIED
        ? Optional.of(failed.failure())
        : Optional.empty();
  }
}
