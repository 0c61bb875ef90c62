package io.kringle.store;

import io.kringle.ring.Result;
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
 * The questions of one call about many keys. Some are answered at once, as they are invalid or
 * their answer is cached; only the others are sent on. The answers come in the order of the
 * questions.
 */
final class BatchResults<Q, R> {
  private final List<Q> requests;
  private final List<Optional<Result<R>>> known;

  BatchResults(List<Q> requests, Function<Q, Optional<Result<R>>> known) {
    this.requests = List.copyOf(requests);
    this.known = this.requests.stream().map(known).toList();
  }

  /**
   * Sends on the questions that have no answer yet, if there are any.
   *
   * @param ask takes those questions, and a callback for their answers in the same order
   * @param done the outcome of each question, or a failure of the whole; never called within this
   *     call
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
