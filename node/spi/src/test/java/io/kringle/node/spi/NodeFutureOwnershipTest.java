package io.kringle.node.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.KringleException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class NodeFutureOwnershipTest {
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
            Named.of("async", future -> future.thenApplyAsync(it -> it, Runnable::run)));
    return departures().flatMap(leave -> stages.stream().map(each -> Arguments.of(leave, each)));
  }

  @ParameterizedTest
  @MethodSource("departuresFromStages")
  void withdrawsAndReleasesWhenTheCallerLeaves(
      Consumer<NodeFuture<String>> leave, UnaryOperator<NodeFuture<String>> derive) {
    leave.accept(derive.apply(owning(() -> {})));
    source.complete("lease");

    assertThat(events).containsExactly("withdrawn", "released lease");
  }

  @ParameterizedTest
  @MethodSource("departures")
  void releasesAResultThatIsOnItsWayThroughTheStages(Consumer<NodeFuture<String>> leave) {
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
  void leavesAResourceToTheFunctionThatUsesIt(Consumer<NodeFuture<String>> leave) {
    CompletableFuture<String> work = new CompletableFuture<>();
    NodeFuture<String> last = owning(() -> {}).thenCompose(lease -> work);
    source.complete("lease");

    leave.accept(last);
    work.complete("done");

    assertThat(events).isEmpty();
  }

  @Test
  void withdrawsAnOperationThatStartsAfterTheCallerLeft() {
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
  void keepsAResultWithoutAResourceForAnotherWait() {
    NodeFuture<String> future = completed().thenCompose(none -> source);
    expiredAwait(future);

    source.complete("value");

    assertThat(future.await()).isEqualTo("value");
  }
}
