package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleService;
import io.kringle.RecoveryConsent;
import io.kringle.Registration;
import io.kringle.StoreWatch;
import io.kringle.WriteResult;
import io.kringle.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Waiting for a stage of a node on an event loop throws, and the node goes on. */
@Tag("integration")
final class WaitingOnTheLoopTest {
  private static final Kringle NODE = Kringle.builder().startAndWait();

  @AfterAll
  static void stop() {
    Await.join(NODE.stop());
  }

  /** Returns what {@code action} throws on the event loop, or null. */
  private static Throwable onLoop(ThrowingCallable action) {
    CompletableFuture<Throwable> thrown = new CompletableFuture<>();
    Registration service =
        NODE.services()
            .onLoop()
            .service("action")
            .handle((request, context) -> {
              thrown.complete(catchThrowable(action));
              return request;
            });
    Await.join(
        NODE.services()
            .service("action")
            .call("key", new byte[0], CallOptions.timeout(Duration.ofMinutes(1))));
    service.close();
    return Await.join(thrown);
  }

  private static void assertRefused(ThrowingCallable wait) {
    assertThat(onLoop(wait))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContainingAll("cannot wait on the event loop", "thenCompose");
  }

  private static CompletableFuture<?> read() {
    return NODE.store().get("a").toCompletableFuture();
  }

  @Test
  void everyBlockingCallThrowsOnEventLoop() {
    assertRefused(() -> read().join());
    assertRefused(() -> read().get());
    assertRefused(() -> read().get(1, TimeUnit.HOURS));
    assertRefused(() -> read().thenApplyAsync(String::valueOf).exceptionally(e -> "").join());
    assertRefused(() -> read().copy().orTimeout(1, TimeUnit.HOURS).join());
    assertRefused(() -> read().minimalCompletionStage().toCompletableFuture().join());
    assertRefused(() -> NODE.clock().sleep(Duration.ofHours(1)));
    assertRefused(NODE::close);
    assertRefused(() -> Kringle.builder().startAndWait());

    assertThat(Await.join(NODE.store().put("b", "1")).written()).isTrue();
  }

  @Test
  void blockingOnStagesFromOtherThreadsAlsoThrowsOnEventLoop() {
    StoreWatch watch = Await.join(NODE.store().watch("a", change -> {}));
    Await.join(watch.cancel());
    for (CompletionStage<?> stage :
        List.of(
            NODE.ended(),
            NODE.health(),
            NODE.tasks().queues(),
            NODE.recover("no number", RecoveryConsent.DRY_RUN),
            watch.cancel())) {
      assertRefused(
          () -> stage.handle((v, e) -> 0).thenCompose(v -> read()).toCompletableFuture().join());
    }
  }

  @Test
  void otherThreadsMaySleepUntilTheyAreInterrupted() {
    long start = NODE.clock().nanos();
    NODE.clock().sleep(Duration.ofMillis(20));
    assertThat(Duration.ofNanos(NODE.clock().nanos() - start))
        .isGreaterThanOrEqualTo(Duration.ofMillis(20));

    Thread.currentThread().interrupt();
    Throwable thrown = catchThrowable(() -> NODE.clock().sleep(Duration.ofHours(1)));
    assertThat(Thread.interrupted()).isTrue();
    assertThat(thrown).isInstanceOf(CancellationException.class);
    assertThat(catchThrowable(() -> NODE.clock().sleep(Duration.ofMillis(-1))))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void blockedCallbacksDelayNeitherTheNodeNorOtherCallbacks() {
    int count = 100;
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    CompletableFuture<Void> release = new CompletableFuture<>();
    AtomicInteger blocked = new AtomicInteger();
    KringleService<byte[], byte[]> later = NODE.services().service("later");
    later.handleAsync((request, call) -> response);
    try {
      CompletableFuture<?>[] callbacks = new CompletableFuture<?>[count];
      for (int i = 0; i < count; i++) {
        callbacks[i] =
            CompletableFuture.allOf(
                    later
                        .call("k" + i, new byte[0], CallOptions.timeout(Await.LIMIT))
                        .toCompletableFuture())
                .thenRun(() -> {
                  blocked.incrementAndGet();
                  release.join();
                });
      }
      response.complete(new byte[0]);
      Await.await().until(() -> blocked.get() == count);

      assertThat(NODE.store().put("c", "1").thenApply(WriteResult::written).await()).isTrue();
      release.complete(null);
      Await.join(CompletableFuture.allOf(callbacks));
    } finally {
      release.complete(null);
    }
  }

  @Test
  void aCompletedStageCanBeRead() {
    CompletableFuture<?> done = read();
    Await.join(done);
    assertThat(onLoop(done::join)).isNull();
  }

  @Test
  void aCallbackOfTheStartMayCloseTheNode() {
    Await.join(Kringle.builder().start().thenAccept(Kringle::close));
  }
}
