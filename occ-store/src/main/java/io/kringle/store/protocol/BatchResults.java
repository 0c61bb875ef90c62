package io.kringle.store.protocol;

import io.kringle.common.Result;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Merges the results of a batch operation. Invalid or cached requests have an immediate result, and
 * only the others are sent. Results are returned in request order.
 */
final class BatchResults {
  private BatchResults() {}

  /**
   * Sends the requests that have no immediate result, if any.
   *
   * @param ask sends the requests, and returns their results in the same order
   * @param done receives all results, or a failure of the batch; never called within this call
   */
  static <Q, R> void merge(
      World world,
      List<Q> requests,
      Function<Q, Optional<Result<R>>> immediate,
      BiConsumer<List<Q>, Consumer<Result<List<Result<R>>>>> ask,
      Consumer<Result<List<Result<R>>>> done) {
    List<Optional<Result<R>>> known = requests.stream().map(immediate).toList();
    List<Q> open =
        IntStream.range(0, known.size())
            .filter(i -> known.get(i).isEmpty())
            .mapToObj(requests::get)
            .toList();
    if (open.isEmpty()) {
      world.after(Duration.ZERO, () -> done.accept(Result.ok(merge(known, List.of()))));
    } else {
      ask.accept(open, answered -> done.accept(answered.map(answers -> merge(known, answers))));
    }
  }

  private static <R> List<Result<R>> merge(
      List<Optional<Result<R>>> known, List<Result<R>> answers) {
    Iterator<Result<R>> next = answers.iterator();
    return known.stream().map(each -> each.orElseGet(next::next)).toList();
  }
}
