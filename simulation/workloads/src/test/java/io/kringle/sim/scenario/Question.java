package io.kringle.sim.scenario;

import io.kringle.common.Result;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** Something that a node was asked for. The answer becomes a line of the trace when it comes. */
final class Question implements BooleanSupplier {
  private final String text;
  private final ScenarioTrace trace;
  private boolean isAnswered;

  /** A question without an answer yet. */
  Question(String text, ScenarioTrace trace) {
    this.text = text;
    this.trace = trace;
  }

  /**
   * Takes the answer.
   *
   * @param describe puts it in words; a failure is told by its kind
   */
  <T> Consumer<Result<T>> answer(Function<T, Object> describe) {
    return result -> {
      isAnswered = true;
      Object answer =
          result instanceof Result.Failed<T> failed
              ? failed.failure().kind()
              : describe.apply(((Result.Ok<T>) result).value());
      trace.note(text + ": " + answer);
    };
  }

  /** Whether the answer has come. */
  @Override
  public boolean getAsBoolean() {
    return isAnswered;
  }
}
