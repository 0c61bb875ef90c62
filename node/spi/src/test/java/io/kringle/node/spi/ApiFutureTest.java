package io.kringle.node.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.testkit.Await;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The test's thread plays the application, the event loop and the callback threads in turn. */
final class ApiFutureTest {
  private final Queue<Runnable> handedOver = new ArrayDeque<>();
  private final List<String> events = new ArrayList<>();
  private boolean isOnLoop;
  private Runnable whileWaiting = () -> {};

  private final Completer callbacks =
      new Completer() {
        @Override
        public void complete(Runnable completion, Demand demand) {
          handedOver.add(completion);
        }

        @Override
        public boolean isOnLoop() {
          return isOnLoop;
        }
      };

  private final Waiter waiter =
      new Waiter() {
        @Override
        public void checkMayBlock() {}

        @Override
        public long waitInVirtualTime(CompletableFuture<?> future, long timeoutNanos) {
          whileWaiting.run();
          return 0;
        }
      };

  private final NodeFuture<String> source = new NodeFuture<>(waiter);
  private final KringleFuture<String> future = new ApiFuture<>(source, callbacks, null);

  private void onLoop(Runnable step) {
    isOnLoop = true;
    step.run();
    isOnLoop = false;
  }

  private void runCallbacks() {
    while (!handedOver.isEmpty()) {
      handedOver.remove().run();
    }
  }

  private String note(String event) {
    events.add(event + (isOnLoop ? " on the loop" : ""));
    return event;
  }

  static Stream<Method> stageMethods() {
    return Stream.of(CompletionStage.class.getMethods())
        .filter(method -> method.getParameterCount() > 0)
        // These run on the common pool.
        .filter(method ->
            !method.getName().endsWith("Async")
                || List.of(method.getParameterTypes()).contains(Executor.class));
  }

  private Object argument(Class<?> type) {
    if (type == CompletionStage.class) {
      return future;
    }
    if (type == Executor.class) {
      return (Executor) Runnable::run;
    }
    return Proxy.newProxyInstance(
        getClass().getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, values) -> CompletableFuture.completedFuture(note("callback")));
  }

  @ParameterizedTest
  @MethodSource("stageMethods")
  void everyMethodOfAStageLeavesTheLoop(Method method) throws ReflectiveOperationException {
    method.invoke(future, Stream.of(method.getParameterTypes()).map(this::argument).toArray());
    onLoop(
        method.getName().startsWith("exceptionally")
            ? () -> source.completeExceptionally(new IllegalStateException())
            : () -> source.complete("result"));
    runCallbacks();

    assertThat(events).containsExactly("callback");
  }

  @Test
  void aComposedStageLeavesTheLoopThatCompletesItsSecondPart() {
    CompletableFuture<String> second = new CompletableFuture<>();
    future.thenCompose(first -> second).thenAccept(this::note);
    onLoop(() -> source.complete("first"));
    runCallbacks();
    onLoop(() -> second.complete("second"));
    runCallbacks();

    assertThat(events).containsExactly("second");
  }

  @Test
  void onlyTheCallbacksOfTheViewAndOfTheLoopItselfRunOnTheLoop() {
    future.onLoop().thenApply(result -> note("asked")).thenRun(() -> note("next"));
    onLoop(() -> future.thenRun(() -> note("added")));
    onLoop(() -> source.complete("result"));
    runCallbacks();

    assertThat(events).containsExactlyInAnyOrder("asked on the loop", "added on the loop", "next");
  }

  @Test
  void aWaitingThreadNeedsNoCallbackThread() {
    future.thenAccept(this::note);
    whileWaiting = () -> onLoop(() -> source.complete("result"));

    assertThat(future.await(Duration.ZERO)).isEqualTo("result");
    assertThat(events).isEmpty();
  }

  private KringleFuture<String> decoded() {
    return new Continuation<>(source, callbacks, () -> 0)
        .continueWith(bytes -> CompletableFuture.completedFuture(note("decoded")));
  }

  @Test
  void aWaitingThreadRunsTheCodecItself() {
    KringleFuture<String> decoded = decoded();
    whileWaiting = () -> onLoop(() -> source.complete("bytes"));

    assertThat(decoded.await(Duration.ZERO)).isEqualTo("decoded");
    assertThat(events).containsExactly("decoded");
    assertThat(handedOver).isEmpty();
  }

  @Test
  void aCallbackThreadRunsTheCodecAfterTheWaitHasTimedOut() {
    KringleFuture<String> decoded = decoded();
    assertThatThrownBy(() -> decoded.await(Duration.ofSeconds(3)))
        .isInstanceOf(KringleException.class)
        .hasMessageContaining("no result within 3");
    onLoop(() -> source.complete("bytes"));
    runCallbacks();

    assertThat(events).containsExactly("decoded");
  }

  @Test
  void aFailureTravelsThroughAChainOfAnyLength() {
    KringleFuture<String> last = future;
    for (int i = 0; i < 20_000; i++) {
      last = last.thenCompose(CompletableFuture::completedFuture);
    }
    onLoop(() -> source.completeExceptionally(new IllegalStateException("first")));
    runCallbacks();

    assertThat(last.toCompletableFuture()).isCompletedExceptionally();
  }

  private KringleFuture<String> owned() {
    return new ApiFuture<>(
        new NodeFuture<String>(waiter)
            .own(source, lease -> note("closed"), () -> note("withdrawn")),
        callbacks,
        null);
  }

  @Test
  void cancellingWithdrawsTheOperation() {
    owned().toCompletableFuture().cancel(false);

    assertThat(events).containsExactly("withdrawn");
  }

  @Test
  void aResultIsClosedIfItsCallerLeavesWhileItWaitsForACallbackThread() {
    CompletableFuture<String> waiting = owned().toCompletableFuture();
    onLoop(() -> source.complete("lease"));
    waiting.cancel(false);
    runCallbacks();

    assertThat(events).containsExactly("closed");
  }

  @Test
  void aResultIsClosedIfTheExecutorRejectsItsOnlyFunction() {
    owned()
        .thenAcceptAsync(
            this::note,
            task -> {
              throw new RejectedExecutionException();
            });
    onLoop(() -> source.complete("lease"));
    runCallbacks();

    assertThat(events).containsExactly("closed");
  }

  static Stream<Method> methodsThatPassOnAFailure() {
    return Arrays.stream(CompletionStage.class.getMethods())
        .filter(method -> method.getName().matches("(handle|whenComplete|exceptionally).*"))
        .sorted(Comparator.comparing(Method::toString));
  }

  @ParameterizedTest
  @MethodSource("methodsThatPassOnAFailure")
  void aCallbackOfADerivedFutureReceivesTheExceptionUnwrapped(Method method)
      throws ReflectiveOperationException {
    CompletableFuture<Object> received = new CompletableFuture<>();
    Class<?> type = method.getParameterTypes()[0];
    Object callback =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {type},
            (proxy, called, arguments) -> {
              received.complete(arguments[arguments.length - 1]);
              return CompletableFuture.completedFuture("");
            });
    Object[] arguments = {callback, (Executor) Runnable::run};
    method.invoke(
        future.onLoop().thenApply(value -> value),
        Arrays.copyOf(arguments, method.getParameterCount()));

    KringleException failure = new KringleException(KringleException.Kind.CLOSED, "stopped");
    onLoop(() -> source.settle(null, failure));
    runCallbacks();

    assertThat(Await.join(received)).isSameAs(failure);
  }
}
