package io.kringle.common;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Combines several callback-based operations into one. Call it within a step. */
public final class Callbacks {
  private Callbacks() {}

  /**
   * Starts an operation for each input, and passes on their results in the order of the inputs.
   * Without inputs, {@code done} runs at once.
   */
  public static <T, R> void gather(
      List<T> inputs, BiConsumer<T, Consumer<R>> operation, Consumer<List<R>> done) {
    if (inputs.isEmpty()) {
      done.accept(List.of());
    } else if (inputs.size() == 1) {
      operation.accept(inputs.get(0), result -> done.accept(List.of(result)));
      return;
    }
    Map<Integer, R> results = new TreeMap<>();
    for (int i = 0; i < inputs.size(); i++) {
      int index = i;
      operation.accept(
          inputs.get(i),
          result -> {
            results.put(index, result);
            if (results.size() == inputs.size()) {
              done.accept(List.copyOf(results.values()));
            }
          });
    }
  }

  /** Returns a callback that passes on its first result, or else a failure after the timeout. */
  public static <T> Timed<T> within(
      Scheduler scheduler, Duration timeout, Failure late, Consumer<Result<T>> done) {
    Timed<T> callback = new Timed<>(done);
    callback.timer = scheduler.after(timeout, () -> callback.accept(Result.failed(late)));
    return callback;
  }

  /** A callback with a timeout. */
  public static final class Timed<T> implements Consumer<Result<T>> {
    private final Consumer<Result<T>> done;
    private Timer timer = Timer.NONE;
    private boolean isWaiting = true;

    private Timed(Consumer<Result<T>> done) {
      this.done = done;
    }

    public boolean isWaiting() {
      return isWaiting;
    }

    @Override
    public void accept(Result<T> result) {
      if (isWaiting) {
        isWaiting = false;
        timer.cancel();
        done.accept(result);
      }
    }
  }
}
