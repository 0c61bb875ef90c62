package io.kringle.store.runtime;

import io.kringle.KringleException;
import io.kringle.ServiceException;
import io.kringle.Transaction;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Demand;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.admission.CallWindows;
import io.kringle.store.protocol.KeyValues;
import io.kringle.store.protocol.TransactionBody;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the application's function for each attempt of one transaction, on a handler thread. */
final class TransactionFunction<T> {
  /** The calls of the node whose transaction the current thread is running, if any. */
  private static final ThreadLocal<@Nullable CallQueue> RUNNING = new ThreadLocal<>();

  private final Function<Transaction, T> function;
  private final CallQueue calls;
  private final long token;

  /** The latest exception of the function, keyed by the failure that reports it. */
  private volatile Optional<Map.Entry<Failure, Throwable>> thrown = Optional.empty();

  private final Demand demand = Demand.deferred();

  TransactionFunction(Function<Transaction, T> function, CallQueue calls, long token) {
    this.function = Objects.requireNonNull(function, "the function is null");
    this.calls = calls;
    this.token = token;
  }

  /** Nested functions could wait for ever for the threads of the outer ones. */
  static void checkNotNested(CallQueue calls) {
    if (calls.equals(RUNNING.get())) {
      throw new IllegalArgumentException(
          "a transaction cannot be started within the function of another; use that transaction");
    }
  }

  /** Returns the demand of the call, which can be cancelled except while it commits writes. */
  Demand demand() {
    return demand;
  }

  /** Returns the body for one instance of the node. */
  TransactionBody<T> on(Executor threads, ProtocolStack stack, Consumer<?> call) {
    return (reader, done) -> {
      if (token == 0) {
        // An attempt that has conflicted leaves nothing behind, unless it has raised a fence.
        demand.retractEffect();
      }
      threads.execute(() -> {
        LiveTransaction transaction = new LiveTransaction(keys -> read(stack, reader, keys), token);
        TransactionBody.Decision<T> decision =
            transaction.end(
                demand.isStopped() ? Result.failed(CallWindows.CANCELLED) : apply(transaction));
        calls.enter(
            stack,
            () -> {
              CallWindows.resume(call);
              boolean mayCommit = decision.isReadOnly() || demand.beginEffect();
              done.accept(
                  mayCommit ? decision : TransactionBody.Decision.failed(CallWindows.CANCELLED));
            });
      });
    };
  }

  /** The transaction has been admitted as a call, so its reads do not count against the limit. */
  private List<KeyValues.Entry> read(
      ProtocolStack owner, TransactionBody.Reader reader, List<String> keys) {
    return calls
        .<List<KeyValues.Entry>>cleanUp((stack, done) -> {
          if (stack.equals(owner)) {
            reader.read(keys, done);
          } else {
            done.accept(Result.failed(Failure.Kind.UNAVAILABLE, "the node has restarted"));
          }
        })
        .await();
  }

  // Justification for the broad catch: the caller of the transaction gets the exception as a cause.
  @SuppressWarnings("IllegalCatch")
  private Result<T> apply(Transaction transaction) {
    RUNNING.set(calls);
    try {
      return Result.ok(Objects.requireNonNull(function.apply(transaction), "it returned null"));
    } catch (Throwable exception) {
      Failure failure =
          Failure.of(
              Failure.Kind.REFUSED,
              "the transaction's function threw " + ApiFailures.reason(exception));
      thrown = Optional.of(Map.entry(failure, exception));
      return Result.failed(failure);
    } finally {
      RUNNING.remove();
    }
  }

  /** Translates the failure of the transaction. A run that was repeated has left no trace. */
  KringleException exception(Failure failure) {
    Throwable cause =
        thrown.filter(each -> each.getKey().equals(failure)).map(Map.Entry::getValue).orElse(null);
    if (cause != null && ApiFailures.cause(cause) instanceof ServiceException expected) {
      return expected;
    }
    return cause == null
        ? ApiFailures.of(failure)
        : new KringleException(KringleException.Kind.REFUSED, failure.message(), cause);
  }
}
