package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleService;
import io.kringle.StoreEntry;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests {@link KringleFuture#await} on a real node. */
class AwaitTest {
  private static final CallOptions OPTIONS = CallOptions.timeout(Duration.ofMinutes(1));
  private static Kringle node;

  @BeforeAll
  static void start() {
    node = Kringle.builder().set("store.timeout", Duration.ofSeconds(30)).start().await();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static KringleService<String, String> service(String name) {
    return node.services().service(name, String.class, String.class);
  }

  @Test
  void returnsTheResultOfAnOperationAndOfDerivedFutures() {
    String text =
        node.store()
            .put("greeting", "hello")
            .thenCompose(written -> node.store().get("greeting"))
            .thenApply(entry -> entry.text().orElseThrow())
            .await();

    assertThat(text).isEqualTo("hello");
  }

  @Test
  void throwsTheFailureUnwrappedWithTheStackOfEachCaller() {
    KringleFuture<StoreEntry> failed = node.store().get("");

    KringleException first = failureOf(failed);
    KringleException second = catchThrowableOfType(KringleException.class, failed::await);

    assertThat(first.kind()).isEqualTo(KringleException.Kind.INVALID);
    assertThat(first).hasMessage(second.getMessage());
    assertThat(first.getStackTrace()).anyMatch(frame -> frame.getMethodName().equals("failureOf"));
    assertThat(second.getStackTrace())
        .noneMatch(frame -> frame.getMethodName().equals("failureOf"));
  }

  private static KringleException failureOf(KringleFuture<?> future) {
    return catchThrowableOfType(KringleException.class, future::await);
  }

  @Test
  void rethrowsExceptionOfDerivedStageUnwrapped() {
    ArithmeticException thrown = new ArithmeticException("of the application");
    KringleFuture<Void> derived =
        node.health()
            .thenRun(() -> {
              throw thrown;
            });

    assertThatThrownBy(derived::await).isSameAs(thrown);
  }

  @Test
  void aTimeoutOrAnInterruptLeavesTheOperationRunning() {
    CompletableFuture<String> response = new CompletableFuture<>();
    service("slow").handleAsync((request, call) -> response);
    KringleFuture<String> call = service("slow").call("key", "request", OPTIONS);

    KringleException expired =
        catchThrowableOfType(KringleException.class, () -> call.await(Duration.ofMillis(5)));
    Thread.currentThread().interrupt();
    KringleException interrupted = failureOf(call);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(expired.kind()).isEqualTo(KringleException.Kind.TIMEOUT);
    assertThat(interrupted.kind()).isEqualTo(KringleException.Kind.OUTCOME_UNKNOWN);
    response.complete("late");
    assertThat(call.await(Duration.ofSeconds(Long.MAX_VALUE))).isEqualTo("late");
  }

  @Test
  void throwsOnTheEventLoopEvenIfTheFutureIsComplete() {
    KringleFuture<StoreEntry> complete = node.store().get("any");
    complete.await();
    node.services()
        .onLoop()
        .service("waits", String.class, String.class)
        .handle(request -> complete.await().key());

    assertThat(failureOf(service("waits").call("key", "request", OPTIONS)))
        .hasCauseInstanceOf(IllegalStateException.class)
        .hasMessageContaining("event loop");
  }
}
