package io.kringle.common;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs the operations of {@link Async#all}, a few at a time. The first failure ends the run. */
final class FanOut<T, R> {
  private final List<T> inputs;
  private final int concurrency;
  private final Function<T, Async<R>> operation;
  private final Consumer<Result<List<R>>> done;
  private final Map<Integer, R> results = new TreeMap<>();
  private int started;
  private boolean isStarting;
  private boolean isFinished;

  FanOut(
      List<T> inputs,
      int concurrency,
      Function<T, Async<R>> operation,
      Consumer<Result<List<R>>> done) {
    this.inputs = inputs;
    this.concurrency = concurrency;
    this.operation = operation;
    this.done = done;
  }

  void proceed() {
    // An operation that completes at once returns to the loop below, so the stack does not grow.
    if (isStarting) {
      return;
    }
    isStarting = true;
    while (!isFinished && started < inputs.size() && started - results.size() < concurrency) {
      int index = started++;
      operation
          .apply(inputs.get(index))
          .start(result -> result.proceed(this::finish, value -> collect(index, value)));
    }
    isStarting = false;
    if (results.size() == inputs.size()) {
      finish(Result.ok(List.copyOf(results.values())));
    }
  }

  private void collect(int index, R value) {
    results.put(index, value);
    proceed();
  }

  private void finish(Result<List<R>> outcome) {
    if (!isFinished) {
      isFinished = true;
      done.accept(outcome);
    }
  }
}
