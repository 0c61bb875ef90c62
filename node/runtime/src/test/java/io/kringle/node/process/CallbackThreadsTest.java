package io.kringle.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.node.HandlerFailureLog;
import io.kringle.node.InlineHandlers;
import io.kringle.node.spi.Completer;
import io.kringle.node.spi.Demand;
import io.kringle.testkit.Await;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("it collects garbage")
final class CallbackThreadsTest {
  private final Completer callbacks =
      CallbackThreads.pooled(
          new HandlerPool(
              1,
              HandlerThreads.start(),
              StopTimers::after,
              new InlineHandlers((name, call) -> call.run(), new HandlerFailureLog(() -> 0))));

  @Test
  void aFullPoolRunsOnlyTheCallbacksThatAThreadWaitsForAndEachOnce() {
    CompletableFuture<Void> release = new CompletableFuture<>();
    CompletableFuture<Integer> awaited = new CompletableFuture<>();
    CompletableFuture<Integer> last = new CompletableFuture<>();
    AtomicInteger runs = new AtomicInteger();
    Demand demand = new Demand();
    callbacks.complete(release::join, new Demand());
    callbacks.complete(() -> awaited.complete(runs.incrementAndGet()), demand);
    callbacks.complete(() -> last.complete(runs.get()), new Demand());

    demand.raise();
    Await.join(awaited);
    assertThat(last).isNotDone();

    release.complete(null);
    assertThat(Await.join(last)).isEqualTo(1);
  }

  @Test
  void aDemandDoesNotKeepAResultWhoseCallbacksHaveRun() {
    Demand ofDerivedStage = new Demand();
    WeakReference<Object> result = deliverResult(ofDerivedStage);

    try {
      Await.await()
          .until(() -> {
            System.gc();
            return result.refersTo(null);
          });
    } finally {
      Reference.reachabilityFence(ofDerivedStage);
    }
  }

  private WeakReference<Object> deliverResult(Demand demand) {
    Object result = new Object();
    CompletableFuture<Object> relay = new CompletableFuture<>();
    callbacks.complete(() -> relay.complete(result), demand);
    return new WeakReference<>(Await.join(relay));
  }
}
