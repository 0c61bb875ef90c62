package io.kringle.node.spi;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The future that asynchronous API methods return. It refuses to block a thread that its completion
 * may depend on, and so do all stages derived from it. Reading a completed stage does not block,
 * and is allowed on every thread.
 */
public final class NodeFuture<T> extends CompletableFuture<T> {
  private final Runnable checkMayBlock;

  /**
   * Creates an incomplete future.
   *
   * @param checkMayBlock throws {@link IllegalStateException} if the current thread must not block
   */
  public NodeFuture(Runnable checkMayBlock) {
    this.checkMayBlock = checkMayBlock;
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
  public <U> NodeFuture<U> newIncompleteFuture() {
    return new NodeFuture<>(checkMayBlock);
  }

  /** The JDK's minimal stage would lose the check in its {@code toCompletableFuture}. */
  @Override
  public CompletionStage<T> minimalCompletionStage() {
    return copy();
  }

  @Override
  public T join() {
    beforeWaiting();
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    beforeWaiting();
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    beforeWaiting();
    return super.get(timeout, unit);
  }

  private void beforeWaiting() {
    if (!isDone()) {
      checkMayBlock.run();
    }
  }
}
