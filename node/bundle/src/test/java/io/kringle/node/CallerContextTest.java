package io.kringle.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.kringle.CacheOptions;
import io.kringle.CallOptions;
import io.kringle.Headers;
import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.KringleService;
import io.kringle.KringleStore;
import io.kringle.TaskOptions;
import io.kringle.Update;
import io.kringle.testkit.Await;
import io.micrometer.context.ContextRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.MDC;

/** The application's code sees the context of its caller, and leaves none behind. */
@Isolated("it registers a thread-local for the whole JVM")
@Tag("integration")
final class CallerContextTest {
  private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

  private final List<Observation.Context> stopped = new CopyOnWriteArrayList<>();
  private final AtomicBoolean isBroken = new AtomicBoolean();
  private final ObservationRegistry registry = ObservationRegistry.create();
  private final Kringle node = Kringle.builder().observations(registry).startAndWait();

  @BeforeEach
  void register() {
    ContextRegistry.getInstance().registerThreadLocalAccessor("tenant", TENANT);
    registry
        .observationConfig()
        .observationHandler(
            new ObservationHandler<>() {
              @Override
              public boolean supportsContext(Observation.Context context) {
                return true;
              }

              @Override
              public void onStart(Observation.Context context) {
                if (isBroken.get()) {
                  throw new IllegalStateException("the tracer is broken");
                }
              }

              @Override
              public void onStop(Observation.Context context) {
                stopped.add(context);
              }
            });
  }

  @AfterEach
  void close() {
    ContextRegistry.getInstance().removeThreadLocalAccessor("tenant");
    node.close();
  }

  private String context() {
    Observation current = registry.getCurrentObservation();
    return TENANT.get()
        + " "
        + MDC.get("user")
        + " "
        + (current == null ? null : current.getContextView().getName());
  }

  private <T> T as(String name, Supplier<T> call) {
    TENANT.set(name);
    MDC.put("user", name);
    try {
      return Observation.createNotStarted(name, registry).observe(call);
    } finally {
      TENANT.remove();
      MDC.remove("user");
    }
  }

  /** Each starts an operation, and returns the context that the application's code has seen. */
  private Map<String, Function<String, CompletionStage<String>>> paths() {
    KringleStore store = node.store();
    return Map.of(
        "update",
            key ->
                store
                    .update(key, old -> Update.set(context().getBytes(UTF_8)))
                    .onLoop()
                    .thenApply(result -> result.entry().text().orElseThrow()),
        "transact",
            key ->
                store.transactAndGet(transaction -> {
                  transaction.put(key, "");
                  return context();
                }),
        "loader",
            key ->
                node.caches()
                    .cache("c", String.class, CacheOptions.DEFAULT)
                    .get(key, missing -> context()),
        "callback", key -> store.put(key, "").thenApply(result -> context()),
        "async", key -> store.put(key, "").thenApplyAsync(result -> context()),
        "composed",
            key ->
                store
                    .put(key, "")
                    .thenCompose(result -> store.get(key))
                    .thenApply(entry -> context()),
        "recovery", key -> store.get("").thenApply(entry -> "").exceptionally(failure -> context()),
        "plain future",
            key -> store.put(key, "").toCompletableFuture().thenApply(result -> context()));
  }

  @Test
  void eachFunctionSeesTheContextOfItsOwnCallerAndNoOther() {
    paths()
        .forEach((path, start) -> {
          for (int round = 0; round < 20; round++) {
            String key = path + round;
            CompletionStage<String> ann = as("ann", () -> start.apply(key + "a"));
            CompletionStage<String> nobody = start.apply(key + "n");
            CompletionStage<String> bob = as("bob", () -> start.apply(key + "b"));

            assertThat(Stream.of(ann, nobody, bob).map(Await::join))
                .as(path)
                .containsExactly("ann ann ann", "null null null", "bob bob bob");
          }
        });
  }

  @Test
  void whatAHandlerLeavesOnItsThreadDoesNotReachTheNextCall() {
    KringleService<String, String> service =
        node.services().service("sloppy", String.class, String.class);
    service.handle(request -> {
      String found = TENANT.get() + " " + MDC.get("user");
      TENANT.set(request);
      MDC.put("user", request);
      return found;
    });

    assertThat(
            IntStream.range(0, 50)
                .mapToObj(i -> service.call("k", "ann", CallOptions.timeout(Await.LIMIT)).await()))
        .containsOnly("null null");
  }

  @Test
  void aHandlersOwnLogLinesHaveItsIdAttemptAndTrace() throws InterruptedException {
    String trace = "4bf92f3577b34da6a3ce929d0e0e4736";
    BlockingQueue<Map<String, String>> seen = new LinkedBlockingQueue<>();
    KringleQueue<String> queue = node.tasks().queue("mails", String.class);
    queue.work(task -> seen.add(MDC.getCopyOfContextMap()));
    Headers traced = Headers.of("traceparent", "00-" + trace + "-00f067aa0ba902b7-01");
    String id = queue.enqueue("hello", TaskOptions.DEFAULT.headers(traced)).await().id();

    assertThat(Await.next(seen))
        .containsOnly(
            entry("kringle.id", id), entry("kringle.attempt", "1"), entry("traceId", trace));
  }

  @Test
  void anObservationNamesNeitherKeyNorValueEvenIfItsOperationFails() {
    node.store().put("secret-key", "secret-value").await();
    assertThatThrownBy(() -> node.store().increment("secret-key", 1).await())
        .hasMessageContaining("secret-key");
    Await.await().until(() -> stopped.size() == 2);

    assertThat(stopped)
        .extracting(each -> each.getContextualName() + each.getAllKeyValues() + each.getError())
        .anyMatch(text -> text.contains("not_a_number"))
        .noneMatch(text -> text.contains("secret"));
    assertThat(stopped)
        .extracting(each -> each.<String>get("kringle.key"))
        .containsOnly("secret-key");
  }

  @Test
  void aBrokenTracerFailsNoOperation() {
    isBroken.set(true);
    KringleService<String, String> service =
        node.services().service("echo", String.class, String.class);
    service.handle(request -> request);

    assertThat(node.store().increment("visits", 1).await()).isEqualTo(1);
    assertThat(service.call("k", "hi", CallOptions.timeout(Await.LIMIT)).await()).isEqualTo("hi");
  }
}
