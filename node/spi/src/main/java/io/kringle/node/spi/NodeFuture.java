package io.kringle.node.spi;

import io.kringle.DurationText;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The future that asynchronous API methods return. It refuses to block a thread that its completion
 * may depend on, and so do all stages derived from it. Reading a completed stage with {@code join}
 * or {@code get} does not block, and is allowed on every thread.
 */
public final class NodeFuture<T> extends CompletableFuture<T> implements KringleFuture<T> {
  private final Waiter waiter;

  /** Creates an incomplete future. */
  public NodeFuture(Waiter waiter) {
    this.waiter = waiter;
  }

  /** Completes this future with the outcome of {@code source}, and returns it. */
  public NodeFuture<T> follow(CompletionStage<T> source) {
    source.whenComplete(
        (value, failure) -> {
          if (failure == null) {
            complete(value);
          } else {
            completeExceptionally(failure);
          }
        });
    return this;
  }

  @Override
  public T await() {
    waiter.checkMayBlock();
    try {
      return get();
    } catch (InterruptedException interrupt) {
      throw interrupted(interrupt);
    } catch (ExecutionException failed) {
      throw unwrap(failed);
    }
  }

  @Override
  public T await(Duration timeout) {
    waiter.checkMayBlock();
    try {
      return get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupt) {
      throw interrupted(interrupt);
    } catch (ExecutionException failed) {
      throw unwrap(failed);
    } catch (TimeoutException expired) {
      throw new KringleException(
          KringleException.Kind.TIMEOUT,
          "no result within " + DurationText.of(timeout) + "; the operation continues",
          expired);
    }
  }

  private static KringleException interrupted(InterruptedException interrupt) {
    Thread.currentThread().interrupt();
    return new KringleException(
        KringleException.Kind.OUTCOME_UNKNOWN,
        "interrupted while waiting for a result; the operation continues",
        interrupt);
  }

  /** A derived stage can also fail with an exception of the application, which keeps its stack. */
  private static RuntimeException unwrap(ExecutionException failed) {
    Throwable cause = failed.getCause();
    if (cause instanceof KringleException known) {
      return known.withCurrentStack();
    }
    if (cause instanceof Error error) {
      throw error;
    }
    return cause instanceof RuntimeException unchecked ? unchecked : new CompletionException(cause);
  }

  @Override
  public <U> NodeFuture<U> newIncompleteFuture() {
    return new NodeFuture<>(waiter);
  }

  /** The JDK's minimal stage would lose the check in its {@code toCompletableFuture}. */
  @Override
  public CompletionStage<T> minimalCompletionStage() {
    return copy();
  }

  @Override
  public T join() {
    boolean interrupted = false;
    while (true) {
      try {
        beforeWaiting(Waiter.FOREVER);
        break;
      } catch (InterruptedException interrupt) {
        // An interrupt does not end a join, in virtual time either.
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    beforeWaiting(Waiter.FOREVER);
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    return super.get(beforeWaiting(unit.toNanos(timeout)), TimeUnit.NANOSECONDS);
  }

  /** Returns the real time in nanoseconds for which the thread may block. */
  private long beforeWaiting(long timeoutNanos) throws InterruptedException {
    if (isDone()) {
      return 0;
    }
    waiter.checkMayBlock();
    return waiter.waitInVirtualTime(this, timeoutNanos);
  }

  // The casts hold because the JDK creates each derived stage with newIncompleteFuture.

  @Override
  public <U> NodeFuture<U> thenApply(Function<? super T, ? extends U> function) {
    return (NodeFuture<U>) super.<U>thenApply(function);
  }

  @Override
  public <U> NodeFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> function) {
    return (NodeFuture<U>) super.<U>thenCompose(function);
  }

  @Override
  public NodeFuture<Void> thenAccept(Consumer<? super T> action) {
    return (NodeFuture<Void>) super.thenAccept(action);
  }

  @Override
  public NodeFuture<Void> thenRun(Runnable action) {
    return (NodeFuture<Void>) super.thenRun(action);
  }

  @Override
  public <U, V> NodeFuture<V> thenCombine(
      CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> function) {
    return (NodeFuture<V>) super.<U, V>thenCombine(other, function);
  }

  @Override
  public <U> NodeFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> function) {
    return (NodeFuture<U>) super.<U>handle(function);
  }

  @Override
  public NodeFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
    return (NodeFuture<T>) super.whenComplete(action);
  }

  @Override
  public NodeFuture<T> exceptionally(Function<Throwable, ? extends T> function) {
    return (NodeFuture<T>) super.exceptionally(function);
  }

  @Override
  public NodeFuture<T> exceptionallyCompose(
      Function<Throwable, ? extends CompletionStage<T>> function) {
    return (NodeFuture<T>) super.exceptionallyCompose(function);
  }
}
