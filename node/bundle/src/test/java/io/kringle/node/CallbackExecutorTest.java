package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleService;
import io.kringle.Update;
import io.kringle.testkit.Await;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A node works whatever happens to the application's executor. */
@Tag("long")
final class CallbackExecutorTest {
  static Stream<Named<ExecutorService>> executors() {
    ExecutorService shutDown = Executors.newSingleThreadExecutor();
    shutDown.shutdown();
    return Stream.of(
        Named.of("eight threads", Executors.newFixedThreadPool(8)),
        Named.of("one thread", Executors.newSingleThreadExecutor()),
        Named.of("caller runs", tiny(new ThreadPoolExecutor.CallerRunsPolicy())),
        Named.of("discards", tiny(new ThreadPoolExecutor.DiscardPolicy())),
        Named.of("shut down", shutDown));
  }

  private static ExecutorService tiny(RejectedExecutionHandler whenFull) {
    return new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(1), whenFull);
  }

  @ParameterizedTest
  @MethodSource("executors")
  void callbacksAndHandlersMayBlock(ExecutorService executor) {
    try (Kringle node =
        Kringle.builder().set("store.timeout", "1m").callbackExecutor(executor).startAndWait()) {
      KringleService<String, String> reader =
          node.services().service("read", String.class, String.class);
      reader.handle(key -> node.store().get(key).await().text().orElseThrow());

      List<CompletableFuture<String>> replies =
          IntStream.range(0, 40)
              .mapToObj(i -> "key " + i)
              .map(key ->
                  node.store()
                      .get(key)
                      .thenApply(absent ->
                          node.store()
                              .updateText(key, text -> Update.set("value"))
                              .thenCompose(written ->
                                  reader.call(key, key, CallOptions.timeout(Await.LIMIT)))
                              .await())
                      .toCompletableFuture())
              .toList();

      Await.join(CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new)));
      assertThat(replies).allSatisfy(reply -> assertThat(reply).isCompletedWithValue("value"));
    } finally {
      executor.shutdownNow();
    }
  }
}
