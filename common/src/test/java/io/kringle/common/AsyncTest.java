package io.kringle.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class AsyncTest {
  private static final Result<String> FAILED = Result.failed(Failure.Kind.UNAVAILABLE, "down");

  private final List<Consumer<Result<String>>> started = new ArrayList<>();
  private final List<Result<?>> results = new ArrayList<>();
  private final Async<String> operation = started::add;

  @Test
  void failureSkipsTheLaterSteps() {
    operation.then(first -> operation).start(results::add);
    started.get(0).accept(FAILED);
    assertThat(started).hasSize(1);
    assertThat(results).containsExactly(FAILED);
  }

  @Test
  void allLimitsConcurrencyAndKeepsTheOrderOfItsInputs() {
    Async.all(List.of(1, 2, 3), 2, input -> operation).start(results::add);
    assertThat(started).hasSize(2);
    started.get(1).accept(Result.ok("b"));
    started.get(2).accept(Result.ok("c"));
    started.get(0).accept(Result.ok("a"));
    assertThat(results).containsExactly(Result.ok(List.of("a", "b", "c")));
  }

  @Test
  void allFailsOnceAndStartsNothingAfterAFailure() {
    Async.all(List.of(1, 2, 3, 4), 3, input -> operation).start(results::add);
    started.get(0).accept(FAILED);
    started.get(1).accept(Result.ok("b"));
    started.get(2).accept(FAILED);
    assertThat(started).hasSize(3);
    assertThat(results).containsExactly(FAILED);
  }

  @Test
  void allCompletesOnceIfNothingHasToWait() {
    Async.all(List.of(1, 2), 1, Async::of).start(results::add);
    Async.all(List.of(), 0, input -> operation).start(results::add);
    assertThat(results).containsExactly(Result.ok(List.of(1, 2)), Result.ok(List.of()));
  }

  @Test
  void allDoesNotOverflowTheStackIfOperationsCompleteAtOnce() {
    List<Integer> inputs = Collections.nCopies(100_000, 7);
    Async.all(inputs, 1, Async::of).start(results::add);
    assertThat(results).containsExactly(Result.ok(inputs));
  }
}
