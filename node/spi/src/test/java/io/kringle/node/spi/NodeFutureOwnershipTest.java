package io.kringle.node.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.KringleException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class NodeFutureOwnershipTest {
  private static final Executor FULL =
      task -> {
        throw new RejectedExecutionException();
      };

  private final CompletableFuture<String> source = new CompletableFuture<>();
  private final List<String> events = new ArrayList<>();

  private NodeFuture<String> owning(Waiter waiter) {
    return new NodeFuture<String>(waiter)
        .own(source, value -> events.add("released " + value), () -> events.add("withdrawn"));
  }

  private static NodeFuture<String> completed() {
    return new NodeFuture<String>(() -> {}).follow(CompletableFuture.completedFuture(""));
  }

  private static void interruptedAwait(NodeFuture<String> future) {
    Thread.currentThread().interrupt();
    assertThatThrownBy(future::await).isInstanceOf(KringleException.class);
    assertThat(Thread.interrupted()).isTrue();
  }

  private static void expiredAwait(NodeFuture<String> future) {
    assertThatThrownBy(() -> future.await(Duration.ZERO)).hasMessageContaining("no result");
  }

  static Stream<Named<Consumer<NodeFuture<String>>>> departures() {
    return Stream.of(
        Named.of("interrupt", NodeFutureOwnershipTest::interruptedAwait),
        Named.of("await", NodeFutureOwnershipTest::expiredAwait),
        Named.of(
            "get",
            future ->
                assertThatThrownBy(() -> future.get(0, TimeUnit.SECONDS))
                    .isInstanceOf(TimeoutException.class)),
        Named.of("cancel", future -> future.toCompletableFuture().cancel(false)),
        Named.of("completeOnTimeout", future -> future.complete("default")),
        Named.of("orTimeout", future -> future.completeExceptionally(new TimeoutException())));
  }

  static Stream<Arguments> departuresFromStages() {
    List<Named<UnaryOperator<NodeFuture<String>>>> stages =
        List.of(
            Named.of("itself", future -> future),
            Named.of("copy", NodeFuture::copy),
            Named.of("chain", future -> future.thenApply(it -> it).exceptionally(failure -> "")),
            Named.of("outer", future -> future.thenCompose(CompletableFuture::completedFuture)),
            Named.of("inner", future -> completed().thenCompose(none -> future)),
            Named.of("async", future -> future.thenApplyAsync(it -> it, Runnable::run)),
            Named.of("first", future -> future.thenCombine(completed(), (it, none) -> it)),
            Named.of("second", future -> completed().thenCombine(future, (none, it) -> it)));
    return departures().flatMap(leave -> stages.stream().map(each -> Arguments.of(leave, each)));
  }

  @ParameterizedTest
  @MethodSource("departuresFromStages")
  void cancelsOperationAndReleasesResultWhenCallerGivesUp(
      Consumer<NodeFuture<String>> leave, UnaryOperator<NodeFuture<String>> derive) {
    leave.accept(derive.apply(owning(() -> {})));
    source.complete("lease");

    assertThat(events).containsExactly("withdrawn", "released lease");
  }

  /** Those that do not report whether they were in time. */
  static Stream<Named<Consumer<NodeFuture<String>>>> unconditionalDepartures() {
    return departures().filter(each -> !each.getName().equals("cancel"));
  }

  @ParameterizedTest
  @MethodSource("unconditionalDepartures")
  void releasesResultStillPassingThroughDependentStages(Consumer<NodeFuture<String>> leave) {
    List<Runnable> queued = new ArrayList<>();
    NodeFuture<String> last =
        owning(() -> {}).thenApplyAsync(Optional::of, queued::add).thenApply(Optional::get);
    source.complete("lease");

    leave.accept(last);
    queued.forEach(Runnable::run);

    assertThat(events).containsExactly("released lease");
  }

  @ParameterizedTest
  @MethodSource("departures")
  void doesNotReleaseResourceAlreadyPassedToComposedFunction(Consumer<NodeFuture<String>> leave) {
    CompletableFuture<String> work = new CompletableFuture<>();
    NodeFuture<String> last = owning(() -> {}).thenCompose(lease -> work);
    source.complete("lease");

    leave.accept(last);
    work.complete("done");

    assertThat(events).isEmpty();
  }

  @Test
  void cancelsOperationThatStartsAfterCallerGaveUp() {
    NodeFuture<String> first = new NodeFuture<>(() -> {});
    expiredAwait(first.thenCompose(none -> owning(() -> {})));

    first.complete("");

    assertThat(events).containsExactly("withdrawn");
  }

  @Test
  void returnsAResultThatArrivesTogetherWithTheInterrupt() {
    NodeFuture<String> future =
        owning(
            new Waiter() {
              @Override
              public void checkMayBlock() {}

              @Override
              public long waitInVirtualTime(CompletableFuture<?> awaited, long timeoutNanos)
                  throws InterruptedException {
                source.complete("lease");
                throw new InterruptedException();
              }
            });

    assertThat(future.await()).isEqualTo("lease");
    assertThat(Thread.interrupted()).isTrue();
    assertThat(events).isEmpty();
  }

  @Test
  void resultWithoutResourceStaysAvailableAfterAwaitTimesOut() {
    NodeFuture<String> future = completed().thenCompose(none -> source);
    expiredAwait(future);

    source.complete("value");

    assertThat(future.await()).isEqualTo("value");
  }

  static Stream<Named<Function<NodeFuture<String>, CompletionStage<?>>>> rejectedFunctions() {
    return Stream.of(
        Named.of("apply", future -> future.thenApplyAsync(it -> it, FULL)),
        Named.of("accept", future -> future.thenAcceptAsync(it -> {}, FULL)),
        Named.of("compose", future -> future.thenComposeAsync(it -> completed(), FULL)),
        Named.of("handle", future -> future.handleAsync((it, failure) -> it, FULL)),
        Named.of("whenComplete", future -> future.whenCompleteAsync((it, failure) -> {}, FULL)),
        Named.of("combine", future -> future.thenCombineAsync(completed(), String::concat, FULL)),
        Named.of("both", future -> completed().thenAcceptBothAsync(future, (a, b) -> {}, FULL)));
  }

  @ParameterizedTest
  @MethodSource("rejectedFunctions")
  void releasesAResultWhoseFunctionTheExecutorRejects(
      Function<NodeFuture<String>, CompletionStage<?>> derive) {
    CompletionStage<?> stage = derive.apply(owning(() -> {}));
    source.complete("lease");

    assertThat(stage).isCompletedExceptionally();
    assertThat(events).containsExactly("released lease");
  }

  static Stream<Named<Function<NodeFuture<String>, Object>>> otherReaders() {
    return Stream.of(
        Named.of("await", NodeFuture::await),
        Named.of("join", NodeFuture::join),
        Named.of("getNow", future -> future.getNow("")),
        Named.of("stage", future -> future.thenAccept(lease -> {}).isDone()),
        Named.of("compose", future -> completed().thenCompose(none -> future).join()),
        Named.of("combine", future -> completed().thenCombine(future, String::concat).join()));
  }

  @ParameterizedTest
  @MethodSource("otherReaders")
  void keepsAResultThatAnotherReaderHasReceived(Function<NodeFuture<String>, Object> read) {
    NodeFuture<String> future = owning(() -> {});
    source.complete("lease");
    assertThat(read.apply(future)).isNotNull();

    assertThat(future.thenAcceptAsync(lease -> {}, FULL).isCompletedExceptionally()).isTrue();
    assertThat(events).isEmpty();
  }

  @Test
  void leavesAResultToAFunctionThatThrows() {
    NodeFuture<Integer> stage = owning(() -> {}).thenApplyAsync(Integer::valueOf, Runnable::run);
    source.complete("lease");

    assertThat(stage.isCompletedExceptionally()).isTrue();
    assertThat(events).isEmpty();
  }

  static Stream<Named<BiFunction<NodeFuture<String>, NodeFuture<String>, NodeFuture<String>>>>
      combinations() {
    return Stream.of(
        Named.of("first", (owner, other) -> owner.thenCombine(other, String::concat)),
        Named.of("second", (owner, other) -> other.thenCombine(owner, String::concat)));
  }

  @ParameterizedTest
  @MethodSource("combinations")
  void releasesAResultThatIsCombinedWithAFailure(
      BiFunction<NodeFuture<String>, NodeFuture<String>, NodeFuture<String>> combine) {
    NodeFuture<String> other = new NodeFuture<>(() -> {});
    NodeFuture<String> both = combine.apply(owning(() -> {}), other);
    source.complete("lease");

    other.completeExceptionally(new TimeoutException());

    assertThat(both.isCompletedExceptionally()).isTrue();
    assertThat(events).containsExactly("released lease");
  }

  @ParameterizedTest
  @MethodSource("combinations")
  void releasesOneOfTwoResultsWhenTheCallerLeavesBeforeTheOther(
      BiFunction<NodeFuture<String>, NodeFuture<String>, NodeFuture<String>> combine) {
    NodeFuture<String> other =
        new NodeFuture<String>(() -> {})
            .own(new CompletableFuture<>(), value -> {}, () -> events.add("other withdrawn"));
    NodeFuture<String> both = combine.apply(owning(() -> {}), other);
    source.complete("lease");

    expiredAwait(both);

    assertThat(events).containsExactlyInAnyOrder("other withdrawn", "released lease");
  }

  @Test
  void deliversAResultWhoseHandlerCanNoLongerBeCancelled() {
    List<Runnable> queued = new ArrayList<>();
    CompletableFuture<String> stage =
        owning(() -> {}).handleAsync((it, failure) -> it, queued::add);
    source.complete("lease");

    assertThat(stage.cancel(false)).isFalse();
    queued.forEach(Runnable::run);

    assertThat(stage).isCompletedWithValue("lease");
    assertThat(events).isEmpty();
  }
}
