package io.kringle.store.protocol;

import io.kringle.common.Result;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Merges the results of a batch operation. Invalid or cached requests have an immediate result, and
 * only the others are sent. Results are returned in request order.
 */
final class BatchResults<Q, R> {
  private final List<Q> requests;
  private final List<Optional<Result<R>>> known;

  BatchResults(List<Q> requests, Function<Q, Optional<Result<R>>> known) {
    this.requests = List.copyOf(requests);
    this.known = this.requests.stream().map(known).toList();
  }

  /**
   * Sends the requests that have no result yet, if any.
   *
   * @param ask sends the requests, and returns their results in the same order
   * @param done receives all results, or a failure of the batch; never called within this call
   */
  void ask(
      World world,
      BiConsumer<List<Q>, Consumer<Result<List<Result<R>>>>> ask,
      Consumer<Result<List<Result<R>>>> done) {
    List<Q> open = open();
    if (open.isEmpty()) {
      world.after(Duration.ZERO, () -> done.accept(Result.ok(together(List.of()))));
    } else {
      ask.accept(open, answered -> done.accept(answered.map(this::together)));
    }
  }

  private List<Q> open() {
    List<Q> open = new ArrayList<>();
    for (int i = 0; i < requests.size(); i++) {
      if (known.get(i).isEmpty()) {
        open.add(requests.get(i));
      }
    }
    return open;
  }

  private List<Result<R>> together(List<Result<R>> answers) {
    Iterator<Result<R>> next = answers.iterator();
    return known.stream().map(each -> each.orElseGet(next::next)).toList();
  }
}
