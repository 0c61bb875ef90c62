package io.kringle.cli.client;

import io.kringle.cli.support.CommandFailure;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs asynchronous operations with bounded concurrency. One thread submits them. */
public final class BoundedOperations {
  private final int limit;
  private final Semaphore slots;
  private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();

  public BoundedOperations(int limit) {
    this.limit = limit;
    this.slots = new Semaphore(limit);
  }

  /** Sends a request, and passes its successful response to a handler. */
  public void submit(NodeRequest request, Consumer<NodeResponse> handler) {
    submit(
        () -> request.exchangeAsync().thenApply(NodeResponse::requireSuccess).thenAccept(handler));
  }

  /** Starts an operation once a slot is free; throws the failure of an earlier operation. */
  public void submit(Supplier<? extends CompletableFuture<?>> operation) {
    acquire(1);
    rethrow();
    var _ =
        operation
            .get()
            .whenComplete((value, failure) -> {
              if (failure != null) {
                firstFailure.compareAndSet(null, failure);
              }
              slots.release();
            });
  }

  /** Waits for all operations; throws the first failure. */
  public void await() {
    acquire(limit);
    slots.release(limit);
    rethrow();
  }

  private void acquire(int count) {
    try {
      slots.acquire(count);
    } catch (InterruptedException e) {
      throw CommandFailure.interrupted();
    }
  }

  private void rethrow() {
    Throwable failure = firstFailure.get();
    if (failure != null) {
      throw CommandFailure.unwrap(failure);
    }
  }
}
