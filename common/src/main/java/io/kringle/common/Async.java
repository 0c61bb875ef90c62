package io.kringle.common;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * An asynchronous operation that has not started yet. It lets a protocol chain its steps without
 * nested callbacks. Each step runs in the callback of the previous one, so a chain adds no timer
 * and no thread. The first failure ends the chain.
 */
@FunctionalInterface
public interface Async<T> {
  /** Starts the operation, which calls {@code done} exactly once. */
  void start(Consumer<Result<T>> done);

  /** Returns an operation that succeeds as soon as it starts. */
  static <T> Async<T> of(T value) {
    return done -> done.accept(Result.ok(value));
  }

  /**
   * Returns an operation that runs one for each input, a few at a time, and has their results in
   * the same order. The first failure ends it at once, and no further operation starts.
   */
  static <T, R> Async<List<R>> all(
      List<T> inputs, int concurrency, Function<T, Async<R>> operation) {
    return done -> {
      Window window = new Window(concurrency);
      Consumer<Result<List<R>>> finish =
          result -> {
            if (window.close()) {
              done.accept(result);
            }
          };
      Callbacks.<T, R>gather(
          inputs,
          (input, collect) ->
              window.submit(release ->
                  operation
                      .apply(input)
                      .start(
                          result -> result.proceed(finish, collect.andThen(any -> release.run())))),
          values -> finish.accept(Result.ok(values)));
    };
  }

  /** Transforms the value. */
  default <R> Async<R> map(Function<? super T, ? extends R> change) {
    return done -> start(result -> done.accept(result.map(change)));
  }

  /** Continues with an operation that depends on the value. */
  default <R> Async<R> then(Function<? super T, Async<R>> next) {
    return done -> start(result -> result.proceed(done, value -> next.apply(value).start(done)));
  }
}
