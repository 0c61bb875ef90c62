package io.kringle.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class CallbacksTest {
  private static final Failure LATE = Failure.of(Failure.Kind.TIMEOUT, "late");

  private final ManualScheduler scheduler = new ManualScheduler();
  private final List<Result<String>> results = new ArrayList<>();
  private final List<List<String>> gathered = new ArrayList<>();

  @Test
  void resultsAreGatheredInTheOrderOfTheInputs() {
    List<Consumer<String>> pending = new ArrayList<>();
    Callbacks.<Integer, String>gather(
        List.of(1, 2), (input, done) -> pending.add(done), gathered::add);

    pending.get(1).accept("second");
    assertThat(gathered).isEmpty();
    pending.get(0).accept("first");
    assertThat(gathered).containsExactly(List.of("first", "second"));
  }

  @Test
  void gatheringNothingCompletesAtOnce() {
    Callbacks.<String, String>gather(List.of(), (input, done) -> done.accept(input), gathered::add);

    assertThat(gathered).containsExactly(List.of());
  }

  @Test
  void aTimelyResultCancelsTheTimeout() {
    Callbacks.Timed<String> callback =
        Callbacks.within(scheduler, Duration.ofNanos(10), LATE, results::add);
    scheduler.advance(9);
    assertThat(callback.isWaiting()).isTrue();

    callback.accept(Result.ok("in time"));

    assertThat(results).containsExactly(Result.ok("in time"));
    assertThat(scheduler.timers()).isZero();
  }

  @Test
  void aResultAfterTheTimeoutIsIgnored() {
    Callbacks.Timed<String> callback =
        Callbacks.within(scheduler, Duration.ofNanos(10), LATE, results::add);
    scheduler.advance(10);
    assertThat(callback.isWaiting()).isFalse();

    callback.accept(Result.ok("too late"));

    assertThat(results).containsExactly(Result.failed(LATE));
  }
}
