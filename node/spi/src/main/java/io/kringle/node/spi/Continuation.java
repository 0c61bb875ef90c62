package io.kringle.node.spi;

import io.kringle.KringleException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Takes a result off the event loop, for a part of an operation that runs the application's code,
 * such as its codec. A thread that waits for the operation runs that part itself, which saves a
 * thread switch. Otherwise a callback thread does. Thread-safe.
 *
 * <p>Invariant: once {@link #result} is complete, a waiting thread or a callback thread is about to
 * complete {@link #taken}.
 */
final class Continuation<T> {
  private final NodeFuture<T> result;
  private final NodeFuture<T> taken;
  private final Completer callbacks;
  private final LongSupplier nanos;
  private final AtomicInteger waiters = new AtomicInteger();
  private final AtomicBoolean isTaken = new AtomicBoolean();

  Continuation(NodeFuture<T> result, Completer callbacks, LongSupplier nanos) {
    this.result = result;
    this.callbacks = callbacks;
    this.nanos = nanos;
    taken = result.twin();
  }

  /** Returns the future of the whole operation. Call it once. */
  <U> ApiFuture<U> continueWith(Function<? super T, ? extends CompletionStage<U>> rest) {
    NodeFuture<U> whole =
        new NodeFuture<U>(result.waiter)
            .followUnwrapped(taken.continued(ForwardingStage.unwrapping(rest)));
    if (result.isDone() && !callbacks.isOnLoop()) {
      take();
    } else {
      NodeFuture.observe(result, (value, failure) -> passOnUnlessAwaited());
    }
    return new ApiFuture<>(whole, callbacks, this);
  }

  private void passOnUnlessAwaited() {
    if (waiters.get() == 0) {
      callbacks.complete(this::take, taken.demand);
    }
  }

  private void take() {
    if (!isTaken.getAndSet(true)) {
      NodeFuture.observe(result, taken::settle);
    }
  }

  /** Waits for the result, and runs the rest of the operation. */
  void runWhenDue() {
    runAfter(result::await);
  }

  /** Like {@link #runWhenDue()}, and returns what is left of the timeout. */
  Duration runWhenDue(Duration timeout) {
    long begun = nanos.getAsLong();
    runAfter(() -> result.await(timeout));
    return timeout.isNegative() ? timeout : timeout.minusNanos(nanos.getAsLong() - begun);
  }

  private void runAfter(Runnable wait) {
    result.waiter.checkMayBlock();
    waiters.incrementAndGet();
    try {
      wait.run();
    } catch (KringleException failure) {
      // The future of the whole operation reports a failure of the result, or recovers from it.
      if (!result.isDone()) {
        throw failure;
      }
    } finally {
      waiters.decrementAndGet();
      if (result.isDone()) {
        take();
      }
    }
  }
}
