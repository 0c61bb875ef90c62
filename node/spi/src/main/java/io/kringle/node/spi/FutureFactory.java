package io.kringle.node.spi;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.node.spi.json.PayloadType;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Creates the futures that the methods of the Java API return. Thread-safe. */
abstract class FutureFactory {
  final CountingCompleter callbacks;

  FutureFactory(Completer callbacks) {
    this.callbacks = new CountingCompleter(callbacks);
  }

  abstract Waiter waiter();

  abstract long nanos();

  <T> KringleFuture<T> forApi(NodeFuture<T> future) {
    return new ApiFuture<>(future, callbacks, null);
  }

  /** Returns a stage for a method of the Java API, with the outcome of another stage. */
  public <T> KringleFuture<T> expose(CompletionStage<T> source) {
    return forApi(new NodeFuture<T>(waiter()).follow(source));
  }

  /**
   * Like {@code thenCompose}, for a part of an operation that runs the application's code, such as
   * its codec. That part never runs on an event loop; see {@link Continuation}.
   */
  public <T, U> KringleFuture<U> composeOffLoop(
      CompletionStage<T> source, Function<? super T, ? extends CompletionStage<U>> rest) {
    return new Continuation<>(new NodeFuture<T>(waiter()).follow(source), callbacks, this::nanos)
        .continueWith(rest);
  }

  /** Like {@link #composeOffLoop}, for a function that returns the result itself. */
  public <T, U> KringleFuture<U> applyOffLoop(
      CompletionStage<T> source, Function<? super T, ? extends U> function) {
    return composeOffLoop(
        source, value -> CompletableFuture.<U>completedFuture(function.apply(value)));
  }

  /** Like {@link #applyOffLoop}, for a function that reads values of a type with its codec. */
  public <T, U> KringleFuture<U> decode(
      KringleFuture<T> source, PayloadType<?> type, Function<? super T, ? extends U> read) {
    return type.isRaw()
        ? forApi(new NodeFuture<U>(waiter()).followUnwrapped(source.onLoop().thenApply(read)))
        : applyOffLoop(source, read);
  }

  /** Like {@link #expose}, for a result that must be closed; see {@link NodeFuture#own}. */
  public <T> KringleFuture<T> own(CompletionStage<T> source, Consumer<? super T> release) {
    return own(source, release, () -> {});
  }

  /** Like {@link #own(CompletionStage, Consumer)}, for an operation that can end early. */
  public <T> KringleFuture<T> own(
      CompletionStage<T> source, Consumer<? super T> release, Runnable withdraw) {
    return forApi(new NodeFuture<T>(waiter()).own(source, release, withdraw));
  }

  /**
   * Runs a method of the Java API that validates its arguments on the caller's thread. An {@link
   * IllegalArgumentException} becomes a future that fails with {@code INVALID}, as {@link
   * KringleFuture} promises.
   */
  public <T> KringleFuture<T> validating(Supplier<KringleFuture<T>> method) {
    try {
      return method.get();
    } catch (IllegalArgumentException invalid) {
      return failed(ApiFailures.invalid(invalid));
    }
  }

  /**
   * Sets the only listener for the cancellation of a call that the application does not hold yet.
   * It runs on the thread that cancels, and must not block.
   */
  public void whenCancelled(KringleFuture<?> call, Runnable action) {
    ((NodeFuture<?>) ForwardingStage.unwrap(call)).demand.whenCancelled(action);
  }

  /** Returns a failed future for a method of the Java API. */
  public <T> KringleFuture<T> failed(KringleException failure) {
    return expose(CompletableFuture.failedFuture(failure));
  }
}
