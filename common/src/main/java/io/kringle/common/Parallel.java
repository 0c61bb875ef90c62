package io.kringle.common;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Runs asynchronous operations of one event loop at the same time. */
public final class Parallel {

  private Parallel() {}

  /**
   * Starts an operation for each input, in order. Each must report exactly one result.
   *
   * @param done receives the results in the order of the inputs, with the last of them; at once if
   *     there are no inputs
   */
  public static <T, R> void forEach(
      List<T> inputs, BiConsumer<T, Consumer<R>> operation, Consumer<List<R>> done) {
    if (inputs.isEmpty()) {
      done.accept(List.of());
    }
    List<R> results = new ArrayList<>(Collections.nCopies(inputs.size(), null));
    int[] open = {inputs.size()};
    for (int i = 0; i < inputs.size(); i++) {
      int position = i;
      operation.accept(
          inputs.get(i),
          result -> {
            results.set(position, result);
            if (--open[0] == 0) {
              done.accept(results);
            }
          });
    }
  }
}
