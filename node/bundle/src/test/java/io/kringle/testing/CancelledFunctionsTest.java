package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.KringleFuture;
import io.kringle.KringleMap;
import io.kringle.Transaction;
import io.kringle.Update;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Cancels each call that takes a function while that function runs. The methods are found by
 * reflection, so a new one fails until it is listed here.
 */
final class CancelledFunctionsTest {
  private static final Duration SETTLE = Duration.ofSeconds(2);

  /** A call whose function first runs the given action. */
  private interface Call extends BiFunction<Kringle, Runnable, KringleFuture<?>> {}

  private static final Map<String, Call> STOPPED =
      Map.of(
          "KringleStore.transact",
          (node, first) -> node.store().transact(tx -> write(tx, first)),
          "KringleStore.transactAndGet",
          (node, first) -> node.store().transactAndGet(tx -> write(tx, first)),
          "KringleStore.update",
          (node, first) -> node.store().update("a", old -> after(first, Update.set(new byte[1]))),
          "KringleStore.updateText",
          (node, first) -> node.store().updateText("a", old -> after(first, Update.set("new"))),
          "KringleMap.update",
          (node, first) -> map(node).update("a", old -> after(first, Update.set("new"))),
          "KringleStore.forEach",
          (node, first) -> node.store().forEach("", entry -> first.run()),
          "KringleMap.forEach",
          (node, first) -> map(node).forEach(entry -> first.run()));

  private static final Map<String, Call> LOADS =
      Map.of(
          "KringleCache.get",
          (node, first) -> cache(node).get("a", key -> after(first, "loaded")),
          "KringleCache.getAsync",
          (node, first) ->
              cache(node)
                  .getAsync("a", key -> after(first, CompletableFuture.completedFuture("loaded"))));

  /** Their functions only listen: to a result that must be closed, or to a download's progress. */
  private static final String LISTENERS = ".*\\.(watch.*|subscribe|join)|KringleBlobs.get";

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start();
  private final Kringle node = ring.node(0);

  @AfterEach
  void close() {
    ring.close();
  }

  static Stream<String> stopped() {
    return STOPPED.keySet().stream().sorted();
  }

  static Stream<String> loads() {
    return LOADS.keySet().stream().sorted();
  }

  @ParameterizedTest
  @MethodSource("stopped")
  void aCallWritesNothingAndDoesNotRunItsFunctionAgain(String method) {
    map(node).put("a", "old").await();
    map(node).put("b", "old").await();
    Map<String, Long> before = versions();

    assertThat(runsIfCancelledMeanwhile(STOPPED.get(method), true)).isOne();
    assertThat(versions()).isEqualTo(before);
  }

  @ParameterizedTest
  @MethodSource("loads")
  void aLoadCannotBeCancelledOnceItsLoaderRuns(String method) {
    assertThat(runsIfCancelledMeanwhile(LOADS.get(method), false)).isOne();
    assertThat(cache(node).get("a").await()).contains("loaded");
  }

  @Test
  void everyCallWithAFunctionIsListed() {
    Set<String> found = new TreeSet<>();
    for (Class<?> api : ApiCalls.interfaces()) {
      ApiCalls.operations(api).stream()
          .filter(CancelledFunctionsTest::takesFunction)
          .map(method -> api.getSimpleName() + "." + method.getName())
          .filter(name -> !name.matches(LISTENERS))
          .forEach(found::add);
    }
    assertThat(found).hasSameElementsAs(Stream.concat(stopped(), loads()).toList());
  }

  private static boolean takesFunction(Method method) {
    return Arrays.stream(method.getParameterTypes())
        .anyMatch(type -> type.isAnnotationPresent(FunctionalInterface.class));
  }

  private int runsIfCancelledMeanwhile(Call call, boolean isInTime) {
    AtomicInteger runs = new AtomicInteger();
    CompletableFuture<CompletableFuture<?>> result = new CompletableFuture<>();
    Runnable cancel =
        () -> {
          runs.incrementAndGet();
          result.join().cancel(true);
        };
    result.complete(call.apply(node, cancel).toCompletableFuture());
    ring.run(SETTLE);
    assertThat(result.join()).isDone();
    assertThat(result.join().isCancelled()).isEqualTo(isInTime);
    return runs.get();
  }

  private Map<String, Long> versions() {
    Map<String, Long> versions = new TreeMap<>();
    node.store().forEach("", each -> versions.put(each.key(), each.version())).await();
    return versions;
  }

  private static boolean write(Transaction transaction, Runnable first) {
    first.run();
    transaction.put("a", "new");
    return true;
  }

  private static <T> T after(Runnable first, T result) {
    first.run();
    return result;
  }

  private static KringleMap<String> map(Kringle node) {
    return node.store().map("map", String.class);
  }

  private static KringleCache<String> cache(Kringle node) {
    return node.caches().cache("cache", String.class);
  }
}
