package io.kringle.node.spi;

import io.kringle.DurationText;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Implements the methods of {@link NodeFuture} that wait for a result, in real or virtual time. */
abstract class BlockingStage<T> extends StageVariants<T> {
  final Waiter waiter;
  final Demand demand;

  BlockingStage(Waiter waiter, Demand demand) {
    this.waiter = waiter;
    this.demand = demand;
  }

  /** Notes that a caller has asked for the result. */
  abstract void addReader();

  /** Ends a wait without a result. Returns false if the caller must take the result after all. */
  abstract boolean abandon();

  /**
   * Returns the end of a message about an abandoned wait, which tells the fate of the operation.
   */
  abstract String fate();

  /** Implements the method of {@link KringleFuture}. */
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

  /** Implements the method of {@link KringleFuture}. */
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
          "no result within " + DurationText.of(timeout) + fate(),
          expired);
    }
  }

  private KringleException interrupted(InterruptedException interrupt) {
    Thread.currentThread().interrupt();
    return new KringleException(
        KringleException.Kind.OUTCOME_UNKNOWN,
        "interrupted while waiting for a result" + fate(),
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
  public T getNow(T valueIfAbsent) {
    addReader();
    return super.getNow(valueIfAbsent);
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
    try {
      beforeWaiting(Waiter.FOREVER);
      return super.get();
    } catch (InterruptedException interrupt) {
      return resultDespite(interrupt);
    }
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    try {
      return super.get(beforeWaiting(unit.toNanos(timeout)), TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupt) {
      return resultDespite(interrupt);
    } catch (TimeoutException expired) {
      if (abandon()) {
        throw expired;
      }
      return super.get();
    }
  }

  private T resultDespite(InterruptedException interrupt)
      throws InterruptedException, ExecutionException {
    if (abandon()) {
      throw interrupt;
    }
    Thread.currentThread().interrupt();
    return super.get();
  }

  /** Returns the real time in nanoseconds for which the thread may block. */
  private long beforeWaiting(long timeoutNanos) throws InterruptedException {
    addReader();
    if (isDone()) {
      return 0;
    }
    waiter.checkMayBlock();
    demand.raise();
    return waiter.waitInVirtualTime(this, timeoutNanos);
  }
}
