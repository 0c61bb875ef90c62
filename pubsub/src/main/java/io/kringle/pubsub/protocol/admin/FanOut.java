package io.kringle.pubsub.protocol.admin;

import io.kringle.common.Result;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Runs an asynchronous operation for each element of a list, a few at a time. The results are in
 * the order of completion, and the first failure ends the run.
 */
final class FanOut<T, R> {
  private static final int CONCURRENCY = 8;

  private final Iterator<T> remaining;
  private final BiConsumer<T, Consumer<Result<R>>> operation;
  private final Consumer<Result<List<R>>> done;
  private final List<R> results = new ArrayList<>();
  private int inFlight;
  private boolean isFinished;

  private FanOut(
      List<T> inputs,
      BiConsumer<T, Consumer<Result<R>>> operation,
      Consumer<Result<List<R>>> done) {
    this.remaining = inputs.iterator();
    this.operation = operation;
    this.done = done;
  }

  static <T, R> void run(
      List<T> inputs,
      BiConsumer<T, Consumer<Result<R>>> operation,
      Consumer<Result<List<R>>> done) {
    new FanOut<>(inputs, operation, done).proceed();
  }

  private void proceed() {
    while (!isFinished && inFlight < CONCURRENCY && remaining.hasNext()) {
      inFlight++;
      operation.accept(remaining.next(), result -> result.proceed(this::finish, this::collect));
    }
    if (inFlight == 0) {
      finish(Result.ok(results));
    }
  }

  private void collect(R result) {
    inFlight--;
    results.add(result);
    proceed();
  }

  private void finish(Result<List<R>> outcome) {
    if (!isFinished) {
      isFinished = true;
      done.accept(outcome);
    }
  }
}
