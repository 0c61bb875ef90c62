package io.kringle.node.spi;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleFuture;
import io.kringle.common.Result;
import io.kringle.node.spi.observe.OperationTimers;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A cancellation succeeds only if no operation behind a stage has an effect, then or later. */
final class CancellationTest {
  private static final ProtocolStack STACK =
      (ProtocolStack)
          Proxy.newProxyInstance(
              ProtocolStack.class.getClassLoader(),
              new Class<?>[] {ProtocolStack.class},
              InvocationHandler::invokeDefault);

  interface Join
      extends BiFunction<KringleFuture<String>, KringleFuture<String>, CompletionStage<?>> {}

  private final Queue<Step> steps = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> responses = new ConcurrentLinkedQueue<>();
  private final Queue<String> written = new ConcurrentLinkedQueue<>();
  private final CallQueue calls =
      new CallQueue(
          100,
          Runnable::run,
          Completer.DIRECT,
          () -> {},
          () -> 0,
          new OperationTimers(new SimpleMeterRegistry(), List.of(), () -> 0));

  @BeforeEach
  void connect() {
    calls.connect(steps::add);
  }

  private KringleFuture<String> write(String key) {
    return calls.ask((stack, done) -> {
      written.add(key);
      responses.add(() -> done.accept(Result.ok(key)));
    });
  }

  private KringleFuture<String> read() {
    return CallQueue.harmless(
        calls.ask((stack, done) -> responses.add(() -> done.accept(Result.ok("read")))));
  }

  private void begin() {
    while (!steps.isEmpty()) {
      steps.remove().run(STACK);
    }
  }

  private void finish() {
    for (begin(); !responses.isEmpty(); begin()) {
      responses.remove().run();
    }
  }

  /** Derives a stage, so that the JDK itself skips no function of the given one. */
  private static CompletableFuture<Object> later(CompletionStage<?> stage) {
    return stage.<Object>thenApply(value -> value).toCompletableFuture();
  }

  @Test
  void stopsAWriteThatHasNotBegun() {
    assertThat(later(write("a")).cancel(false)).isTrue();
    finish();

    assertThat(written).isEmpty();
    assertThat(calls.waiting()).isZero();
  }

  @Test
  void aWriteThatHasBegunCompletesWithItsResult() {
    CompletableFuture<String> call = write("a").toCompletableFuture();
    CompletableFuture<Object> derived = later(call);
    begin();

    assertThat(List.of(call.cancel(true), derived.cancel(true))).containsOnly(false);
    finish();

    assertThat(derived).isCompletedWithValue("a");
  }

  @Test
  void refusesForCallsThatRunInAnyCase() {
    assertThat(later(calls.cleanUp((stack, done) -> {})).cancel(false)).isFalse();
    assertThat(later(calls.expose(new CompletableFuture<>())).cancel(false)).isFalse();
  }

  @Test
  void skipsTheWriteThatWouldFollowARead() {
    CompletableFuture<Object> both = later(read().thenCompose(value -> write("a")));
    begin();

    assertThat(both.cancel(false)).isTrue();
    finish();

    assertThat(written).isEmpty();
  }

  @Test
  void stopsTheQueuedWriteThatFollowsARead() {
    CompletableFuture<Object> both = later(read().thenCompose(value -> write("a")));
    begin();
    responses.remove().run();

    assertThat(both.cancel(false)).isTrue();
    finish();

    assertThat(written).isEmpty();
  }

  @Test
  void skipsTheFallbackOfACancelledWrite() {
    assertThat(later(write("a").exceptionallyCompose(failure -> write("b"))).cancel(false))
        .isTrue();
    assertThat(
            later(write("c").exceptionallyComposeAsync(failure -> write("d"), Runnable::run))
                .cancel(false))
        .isTrue();
    finish();

    assertThat(written).isEmpty();
  }

  @Test
  void aChainRunsToItsEndOnceAWriteHasBegun() {
    CompletableFuture<Object> chain =
        later(write("a").thenCompose(done -> read()).thenCompose(value -> write("b")));
    for (begin(); !responses.isEmpty(); begin()) {
      assertThat(chain.cancel(false)).isFalse();
      responses.remove().run();
      assertThat(chain.cancel(false)).isFalse();
    }

    assertThat(chain).isCompletedWithValue("b");
  }

  @Test
  void refusesWhileTheFunctionRunsThatStartsTheNextOperation() {
    List<CompletableFuture<?>> chain = new ArrayList<>();
    AtomicBoolean isCancelled = new AtomicBoolean(true);
    chain.add(
        later(
            read()
                .thenCompose(value -> {
                  KringleFuture<String> write = write("a");
                  isCancelled.set(chain.getFirst().cancel(false));
                  return write;
                })));
    finish();

    assertThat(isCancelled).isFalse();
    assertThat(chain.getFirst()).isCompleted();
  }

  @Test
  void refusesIfAStageOfAnotherClassHidesTheOperations() {
    CompletableFuture<Object> all =
        later(
            read().thenCompose(value -> CompletableFuture.allOf(write("a").toCompletableFuture())));
    begin();
    responses.remove().run();

    assertThat(all.cancel(false)).isFalse();
  }

  @Test
  void refusesIfAnEarlierStageWasCompletedAheadOfItsWrite() {
    CompletableFuture<Object> early = later(write("a"));
    CompletableFuture<Object> chain = later(early.thenCompose(value -> read()));
    early.complete("default");

    assertThat(chain.cancel(false)).isFalse();
  }

  @Test
  void leavesAnotherStageOfTheSameReadAlone() {
    KringleFuture<String> read = read();
    CompletableFuture<Object> other = later(read.thenCompose(value -> write("a")));
    begin();

    assertThat(later(read).cancel(false)).isTrue();
    finish();

    assertThat(other).isCompletedWithValue("a");
  }

  static Stream<Named<Join>> joins() {
    return Stream.of(
        Named.of("combine", (a, b) -> a.thenCombine(b, String::concat)),
        Named.of("acceptBoth", (a, b) -> a.thenAcceptBoth(b, (x, y) -> {})),
        Named.of("runAfterBoth", (a, b) -> a.runAfterBoth(b, () -> {})),
        Named.of("applyToEither", (a, b) -> a.applyToEither(b, x -> x)),
        Named.of("acceptEither", (a, b) -> a.acceptEitherAsync(b, x -> {}, Runnable::run)),
        Named.of("runAfterEither", (a, b) -> a.runAfterEither(b, () -> {})));
  }

  @ParameterizedTest
  @MethodSource("joins")
  void stopsBothOfTwoWrites(Join join) {
    assertThat(later(join.apply(write("a"), write("b"))).cancel(false)).isTrue();
    finish();

    assertThat(written).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("joins")
  void stopsNeitherOfTwoWritesIfOneHasBegun(Join join) {
    KringleFuture<String> begun = write("a");
    begin();

    assertThat(later(join.apply(write("b"), begun)).cancel(false)).isFalse();
    finish();

    assertThat(written).containsExactly("a", "b");
  }

  @Test
  void aCompleteStageOfAnotherClassWinsARace() {
    assertThat(later(read().applyToEither(CompletableFuture.completedFuture("now"), x -> x)))
        .isCompletedWithValue("now");
  }

  @Test
  void aTimeoutStillStopsTheQueuedWriteThatFollowsAnother() {
    CompletableFuture<Object> chain = later(write("a").thenCompose(done -> write("b")));
    begin();
    responses.remove().run();

    chain.completeExceptionally(new TimeoutException());
    finish();

    assertThat(written).containsExactly("a");
  }

  @Test
  void aLateCancellationStillWithdrawsAResultThatMustBeClosed() {
    List<String> closed = new ArrayList<>();
    CompletableFuture<Object> opening = later(calls.own(write("a"), closed::add));
    begin();

    assertThat(opening.cancel(false)).isFalse();
    finish();

    assertThat(opening).isCompletedExceptionally();
    assertThat(closed).containsExactly("a");
  }

  @Test
  void eitherTheCancellationOrTheWriteWinsARaceOfThreads() {
    for (int i = 0; i < 20_000; i++) {
      written.clear();
      CompletableFuture<Object> chain = later(read().thenCompose(value -> write("a")));
      AtomicBoolean isReady = new AtomicBoolean();
      CompletableFuture<Boolean> cancelled =
          CompletableFuture.supplyAsync(() -> {
            isReady.set(true);
            return chain.cancel(false);
          });
      for (int spins = 0; spins < 10_000 && !isReady.get(); spins++) {
        Thread.onSpinWait();
      }
      finish();

      assertThat(written).hasSize(cancelled.join() || chain.isCompletedExceptionally() ? 0 : 1);
    }
  }
}
