package io.kringle.sim;

import io.kringle.common.Result;
import java.util.function.Consumer;

/** Callbacks for simulated clients, which expect requests to fail under faults. */
public final class Results {
  private Results() {}

  /** Returns a callback that passes on a value, and ignores a failure. */
  public static <T> Consumer<Result<T>> ifOk(Consumer<T> next) {
    return result -> result.<Void>proceed(failure -> {}, next);
  }
}
