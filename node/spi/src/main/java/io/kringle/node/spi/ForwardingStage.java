package io.kringle.node.spi;

import io.kringle.KringleFuture;
import io.kringle.node.spi.observe.CallerContext;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/** Implements all {@code CompletionStage} methods of {@link ApiFuture} through two primitives. */
abstract class ForwardingStage<T> implements KringleFuture<T> {

  /** Returns the future that has the outcome first. */
  abstract CompletableFuture<T> source();

  /** Returns the stage that has the outcome first, for an observer that is no application code. */
  static <T> CompletionStage<T> unwrap(CompletionStage<T> stage) {
    return stage instanceof ForwardingStage<T> future ? future.source() : stage;
  }

  /** Unwraps the result of a function, because the composed stage has a relay of its own. */
  static <A, U> Function<A, CompletionStage<U>> unwrapping(
      Function<? super A, ? extends CompletionStage<U>> function) {
    Objects.requireNonNull(function, "the function is null");
    return argument -> unwrap(function.apply(argument));
  }

  /** Derives a stage that is completed by the thread of its callback, or of an earlier one. */
  abstract <U> KringleFuture<U> derive(Function<CompletableFuture<T>, CompletableFuture<U>> method);

  /** Derives a stage that another stage may complete, on any thread. */
  abstract <U> KringleFuture<U> link(Function<CompletableFuture<T>, CompletableFuture<U>> method);

  /** Returns the context for a callback that is being added. */
  abstract CallerContext context();

  // The JDK wraps the failure of a derived stage, and callers cannot know which stages are derived.

  private <U> BiFunction<T, Throwable, U> outcomeFunction(
      BiFunction<? super T, Throwable, ? extends U> function) {
    BiFunction<? super T, Throwable, ? extends U> callback = context().biFunction(function);
    return (value, failure) -> callback.apply(value, NodeFuture.bare(failure));
  }

  private BiConsumer<T, Throwable> outcomeAction(BiConsumer<? super T, ? super Throwable> action) {
    BiConsumer<? super T, ? super Throwable> callback = context().biConsumer(action);
    return (value, failure) -> callback.accept(value, NodeFuture.bare(failure));
  }

  private <U> Function<Throwable, U> failureFunction(Function<Throwable, ? extends U> function) {
    Function<Throwable, ? extends U> callback = context().function(function);
    return failure -> callback.apply(NodeFuture.bare(failure));
  }

  @Override
  public <U> KringleFuture<U> thenApply(Function<? super T, ? extends U> function) {
    return derive(stage -> stage.thenApply(context().function(function)));
  }

  @Override
  public <U> KringleFuture<U> thenApplyAsync(Function<? super T, ? extends U> function) {
    return derive(stage -> stage.thenApplyAsync(context().function(function)));
  }

  @Override
  public <U> KringleFuture<U> thenApplyAsync(
      Function<? super T, ? extends U> function, Executor executor) {
    return derive(stage -> stage.thenApplyAsync(context().function(function), executor));
  }

  @Override
  public KringleFuture<Void> thenAccept(Consumer<? super T> action) {
    return derive(stage -> stage.thenAccept(context().consumer(action)));
  }

  @Override
  public KringleFuture<Void> thenAcceptAsync(Consumer<? super T> action) {
    return derive(stage -> stage.thenAcceptAsync(context().consumer(action)));
  }

  @Override
  public KringleFuture<Void> thenAcceptAsync(Consumer<? super T> action, Executor executor) {
    return derive(stage -> stage.thenAcceptAsync(context().consumer(action), executor));
  }

  @Override
  public KringleFuture<Void> thenRun(Runnable action) {
    return derive(stage -> stage.thenRun(context().runnable(action)));
  }

  @Override
  public KringleFuture<Void> thenRunAsync(Runnable action) {
    return derive(stage -> stage.thenRunAsync(context().runnable(action)));
  }

  @Override
  public KringleFuture<Void> thenRunAsync(Runnable action, Executor executor) {
    return derive(stage -> stage.thenRunAsync(context().runnable(action), executor));
  }

  @Override
  public <U> KringleFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> function) {
    return derive(stage -> stage.handle(outcomeFunction(function)));
  }

  @Override
  public <U> KringleFuture<U> handleAsync(BiFunction<? super T, Throwable, ? extends U> function) {
    return derive(stage -> stage.handleAsync(outcomeFunction(function)));
  }

  @Override
  public <U> KringleFuture<U> handleAsync(
      BiFunction<? super T, Throwable, ? extends U> function, Executor executor) {
    return derive(stage -> stage.handleAsync(outcomeFunction(function), executor));
  }

  @Override
  public KringleFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
    return derive(stage -> stage.whenComplete(outcomeAction(action)));
  }

  @Override
  public KringleFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action) {
    return derive(stage -> stage.whenCompleteAsync(outcomeAction(action)));
  }

  @Override
  public KringleFuture<T> whenCompleteAsync(
      BiConsumer<? super T, ? super Throwable> action, Executor executor) {
    return derive(stage -> stage.whenCompleteAsync(outcomeAction(action), executor));
  }

  @Override
  public KringleFuture<T> exceptionally(Function<Throwable, ? extends T> function) {
    return derive(stage -> stage.exceptionally(failureFunction(function)));
  }

  @Override
  public KringleFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> function) {
    return derive(stage -> stage.exceptionallyAsync(failureFunction(function)));
  }

  @Override
  public KringleFuture<T> exceptionallyAsync(
      Function<Throwable, ? extends T> function, Executor executor) {
    return derive(stage -> stage.exceptionallyAsync(failureFunction(function), executor));
  }

  @Override
  public <U> KringleFuture<U> thenCompose(
      Function<? super T, ? extends CompletionStage<U>> function) {
    return link(stage -> stage.thenCompose(unwrapping(context().function(function))));
  }

  @Override
  public <U> KringleFuture<U> thenComposeAsync(
      Function<? super T, ? extends CompletionStage<U>> function) {
    return link(stage -> stage.thenComposeAsync(unwrapping(context().function(function))));
  }

  @Override
  public <U> KringleFuture<U> thenComposeAsync(
      Function<? super T, ? extends CompletionStage<U>> function, Executor executor) {
    return link(
        stage -> stage.thenComposeAsync(unwrapping(context().function(function)), executor));
  }

  @Override
  public KringleFuture<T> exceptionallyCompose(
      Function<Throwable, ? extends CompletionStage<T>> function) {
    return link(stage -> stage.exceptionallyCompose(unwrapping(failureFunction(function))));
  }

  @Override
  public KringleFuture<T> exceptionallyComposeAsync(
      Function<Throwable, ? extends CompletionStage<T>> function) {
    return link(stage -> stage.exceptionallyComposeAsync(unwrapping(failureFunction(function))));
  }

  @Override
  public KringleFuture<T> exceptionallyComposeAsync(
      Function<Throwable, ? extends CompletionStage<T>> function, Executor executor) {
    return link(
        stage -> stage.exceptionallyComposeAsync(unwrapping(failureFunction(function)), executor));
  }

  @Override
  public <U, V> KringleFuture<V> thenCombine(
      CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> function) {
    return link(stage -> stage.thenCombine(other, context().biFunction(function)));
  }

  @Override
  public <U, V> KringleFuture<V> thenCombineAsync(
      CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> function) {
    return link(stage -> stage.thenCombineAsync(other, context().biFunction(function)));
  }

  @Override
  public <U, V> KringleFuture<V> thenCombineAsync(
      CompletionStage<? extends U> other,
      BiFunction<? super T, ? super U, ? extends V> function,
      Executor executor) {
    return link(stage -> stage.thenCombineAsync(other, context().biFunction(function), executor));
  }

  @Override
  public <U> KringleFuture<Void> thenAcceptBoth(
      CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action) {
    return link(stage -> stage.thenAcceptBoth(other, context().biConsumer(action)));
  }

  @Override
  public <U> KringleFuture<Void> thenAcceptBothAsync(
      CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action) {
    return link(stage -> stage.thenAcceptBothAsync(other, context().biConsumer(action)));
  }

  @Override
  public <U> KringleFuture<Void> thenAcceptBothAsync(
      CompletionStage<? extends U> other,
      BiConsumer<? super T, ? super U> action,
      Executor executor) {
    return link(stage -> stage.thenAcceptBothAsync(other, context().biConsumer(action), executor));
  }

  @Override
  public KringleFuture<Void> runAfterBoth(CompletionStage<?> other, Runnable action) {
    return link(stage -> stage.runAfterBoth(other, context().runnable(action)));
  }

  @Override
  public KringleFuture<Void> runAfterBothAsync(CompletionStage<?> other, Runnable action) {
    return link(stage -> stage.runAfterBothAsync(other, context().runnable(action)));
  }

  @Override
  public KringleFuture<Void> runAfterBothAsync(
      CompletionStage<?> other, Runnable action, Executor executor) {
    return link(stage -> stage.runAfterBothAsync(other, context().runnable(action), executor));
  }

  @Override
  public <U> KringleFuture<U> applyToEither(
      CompletionStage<? extends T> other, Function<? super T, U> function) {
    return link(stage -> stage.applyToEither(other, context().function(function)));
  }

  @Override
  public <U> KringleFuture<U> applyToEitherAsync(
      CompletionStage<? extends T> other, Function<? super T, U> function) {
    return link(stage -> stage.applyToEitherAsync(other, context().function(function)));
  }

  @Override
  public <U> KringleFuture<U> applyToEitherAsync(
      CompletionStage<? extends T> other, Function<? super T, U> function, Executor executor) {
    return link(stage -> stage.applyToEitherAsync(other, context().function(function), executor));
  }

  @Override
  public KringleFuture<Void> acceptEither(
      CompletionStage<? extends T> other, Consumer<? super T> action) {
    return link(stage -> stage.acceptEither(other, context().consumer(action)));
  }

  @Override
  public KringleFuture<Void> acceptEitherAsync(
      CompletionStage<? extends T> other, Consumer<? super T> action) {
    return link(stage -> stage.acceptEitherAsync(other, context().consumer(action)));
  }

  @Override
  public KringleFuture<Void> acceptEitherAsync(
      CompletionStage<? extends T> other, Consumer<? super T> action, Executor executor) {
    return link(stage -> stage.acceptEitherAsync(other, context().consumer(action), executor));
  }

  @Override
  public KringleFuture<Void> runAfterEither(CompletionStage<?> other, Runnable action) {
    return link(stage -> stage.runAfterEither(other, context().runnable(action)));
  }

  @Override
  public KringleFuture<Void> runAfterEitherAsync(CompletionStage<?> other, Runnable action) {
    return link(stage -> stage.runAfterEitherAsync(other, context().runnable(action)));
  }

  @Override
  public KringleFuture<Void> runAfterEitherAsync(
      CompletionStage<?> other, Runnable action, Executor executor) {
    return link(stage -> stage.runAfterEitherAsync(other, context().runnable(action), executor));
  }
}
