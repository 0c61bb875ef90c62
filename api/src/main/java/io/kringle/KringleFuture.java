package io.kringle;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The result of an asynchronous operation. Wait for it with {@link #await}, or compose it like any
 * {@link CompletionStage}. A future completes exactly once, and is thread-safe.
 *
 * <pre>{@code
 * try {
 *   node.store().put("greeting", "hello").await();
 * } catch (KringleException failure) {
 *   System.err.println(failure.kind() + ": " + failure.getMessage());
 * }
 * }</pre>
 *
 * <p><b>Callbacks</b>, such as the function of {@link #thenApply}, run on callback threads of the
 * node or on the {@link KringleBuilder#callbackExecutor}, and may block. That includes the stages
 * that depend on {@link #toCompletableFuture}, for example through {@code allOf}. Callbacks of
 * different futures run concurrently and in no particular order. A callback that is added to a
 * complete future runs immediately on the calling thread. A callback runs on the event loop only if
 * it is added through {@link #onLoop}, or by code that already runs there.
 *
 * <p><b>Context.</b> A callback sees the MDC, the trace and the other thread-locals that are
 * registered with Micrometer's context propagation, as they were on the thread that added it. The
 * stages of {@link #toCompletableFuture} see those of its caller, unless they name an executor.
 * Callbacks of {@link #onLoop} get no context.
 *
 * <p><b>Errors.</b> A method that returns a future reports every error through the future, as a
 * {@link KringleException}. That includes an argument that is malformed, out of range or cannot be
 * serialized ({@code INVALID}) or is too large ({@code TOO_LARGE}). The only exception that such a
 * method throws is {@link NullPointerException}, for a null argument. Methods that return no
 * future, such as those that create options and handles, throw {@link IllegalArgumentException}.
 *
 * <p>{@link #await} throws the {@code KringleException} itself, and the callbacks of {@link
 * #handle}, {@link #whenComplete} and {@link #exceptionally} receive it unwrapped, also on a
 * derived future. The stages of {@link #toCompletableFuture} may wrap it in a {@link
 * java.util.concurrent.CompletionException}, as the JDK does. If your own callback throws another
 * unchecked exception, later callbacks receive that wrapper, and {@code await} throws its cause.
 *
 * <p><b>Overload.</b> A call beyond the capacity of the ring waits on its node for less than its
 * timeout, or fails with {@code OVERLOADED} and has no effect.
 *
 * <p><b>Cancellation.</b> {@code toCompletableFuture().cancel} returns true only if the operation
 * has had no effect and never will: it is a read or a wait, a call that has not begun, or a
 * transaction or an update that has not begun to commit. Otherwise it returns false, and the future
 * completes with the operation's outcome. An operation that can end early, such as a service call,
 * is still asked to.
 *
 * <p>The same holds for a derived stage and all operations that it waits for, and the function of a
 * {@link #thenCompose} among them does not run after a cancellation. Such a stage cannot be
 * cancelled while that function runs, or if it depends on a stage of another class. The stages of
 * other classes, such as {@code CompletableFuture.allOf}, cancel nothing.
 *
 * <p>An expired {@code orTimeout} stops the same calls, but does not tell you whether it was in
 * time.
 *
 * <p><b>Results that must be closed</b>, such as a lease, a subscription or a node, are not left
 * behind. If a wait for such a result is interrupted or times out, or the future is cancelled, the
 * operation is withdrawn, a late result is closed, and further waits fail with {@code CLOSED}. This
 * also holds for the stages derived from the future, but not for those of other classes, such as
 * {@code CompletableFuture.allOf}. A function that has received the result must close it. The
 * result is also closed if its only function is skipped, because the executor rejects it or the
 * other stage of a {@link #thenCombine} fails. After {@code applyToEither} or {@code acceptEither},
 * close the result that has lost the race yourself. If {@code cancel} returns false and the future
 * then succeeds, close its result too.
 *
 * @param <T> the type of the result
 */
public interface KringleFuture<T> extends CompletionStage<T> {

  /**
   * Blocks until the operation has completed, and returns its result. Application threads and
   * handlers may call this method, also in a simulated ring.
   *
   * @throws KringleException if the operation failed. The exception is not wrapped, and has the
   *     stack trace of this call. If the thread is interrupted, the kind is {@code
   *     OUTCOME_UNKNOWN}, the interrupt status remains set, and the operation continues unless its
   *     result must be closed
   * @throws IllegalStateException if called on a node's event loop, even if the future is complete
   */
  T await();

  /**
   * Blocks like {@link #await()}, but at most for the given time.
   *
   * @param timeout zero or negative to return only a result that is already available
   * @throws KringleException of the kind {@code TIMEOUT} if the timeout expires. Unless its result
   *     must be closed, the operation continues, and the future can be awaited again
   */
  T await(Duration timeout);

  /**
   * Returns a view of this future whose callbacks run on the thread that completes the operation,
   * which saves a thread switch. That is the node's event loop, unless the result is an object that
   * the {@linkplain KringleCodec codec} has read. Such a callback must not block, and should take
   * microseconds: the node does nothing else meanwhile.
   *
   * <p>The view applies only to the callbacks that are added to it. The futures that they return
   * are ordinary ones, so you can pass them on without passing on the event loop.
   *
   * <pre>{@code
   * Queue<StoreEntry> entries = new ConcurrentLinkedQueue<>();
   * node.store().get("greeting").onLoop().thenAccept(entries::add);
   * }</pre>
   */
  KringleFuture<T> onLoop();

  @Override
  <U> KringleFuture<U> thenApply(Function<? super T, ? extends U> function);

  @Override
  <U> KringleFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> function);

  @Override
  KringleFuture<Void> thenAccept(Consumer<? super T> action);

  @Override
  KringleFuture<Void> thenRun(Runnable action);

  @Override
  <U, V> KringleFuture<V> thenCombine(
      CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> function);

  @Override
  <U> KringleFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> function);

  @Override
  KringleFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action);

  @Override
  KringleFuture<T> exceptionally(Function<Throwable, ? extends T> function);

  @Override
  KringleFuture<T> exceptionallyCompose(Function<Throwable, ? extends CompletionStage<T>> function);
}
