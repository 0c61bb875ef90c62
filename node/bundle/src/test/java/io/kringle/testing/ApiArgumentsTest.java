package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleBlobs;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleStore;
import io.kringle.TaskOptions;
import io.kringle.Update;
import io.kringle.node.spi.ApiFailures;
import java.lang.ref.WeakReference;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Checks how the methods of the API, which are found by reflection, treat arrays and strings. */
@Isolated("it collects garbage")
class ApiArgumentsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final String UNPAIRED = "a\ud800";

  /** They only look up a task id, which the ring has generated, or filter a list. */
  private static final Set<String> TAKES_ANY_TEXT =
      Set.of(
          "KringleQueue.cancel",
          "KringleQueue.find",
          "KringleQueue.removeDead",
          "KringleQueue.retry",
          "KringleCaches.list");

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start();
  private final Kringle client = ring.get(ring.joined(ring.addClient()), LIMIT);

  @AfterEach
  void close() {
    ring.close();
  }

  /** Leaves out the node, whose methods would stop it, and blobs, which are not simulated. */
  private static List<Method> operations(ApiCalls calls) {
    return ApiCalls.interfaces().stream()
        .filter(api -> api != Kringle.class && api != KringleBlobs.class)
        .flatMap(api -> ApiCalls.operations(api).stream())
        .filter(calls::canCall)
        .toList();
  }

  /** An array that has been collected while its call waits cannot affect that call. */
  @Test
  void aWaitingCallDoesNotHoldTheArrayOfItsCaller() throws ReflectiveOperationException {
    List<WeakReference<byte[]>> made = new ArrayList<>();
    ApiCalls calls =
        new ApiCalls(
            byte[].class,
            () -> {
              byte[] array = new byte[1];
              made.add(new WeakReference<>(array));
              return array;
            });
    Map<String, List<WeakReference<byte[]>>> passed = new TreeMap<>();
    for (Method method : operations(calls)) {
      made.clear();
      // The text is also a valid id of a node.
      KringleFuture<?> call = calls.call(client, method, "key", client.id());
      if (!made.isEmpty()) {
        assertThat(call.toCompletableFuture()).as("%s", method).isNotDone();
        passed.put(method.toString(), List.copyOf(made));
      }
    }
    System.gc();

    assertThat(passed).hasSizeGreaterThan(30);
    passed.values().removeIf(arrays -> arrays.stream().allMatch(each -> each.refersTo(null)));
    assertThat(passed.keySet()).isEmpty();
  }

  @Test
  void aTransactionMayReuseItsArray() {
    KringleStore store = client.store();
    byte[] buffer = {0};
    ring.get(
        store.transact(transaction -> {
          buffer[0] = 1;
          transaction.put("1", buffer);
          buffer[0] = 2;
          transaction.put("2", buffer, LIMIT);
          buffer[0] = 3;
          transaction.update("3", old -> Update.set(buffer));
          buffer[0] = 4;
          transaction.map(store.map("map", byte[].class)).put("4", buffer);
          buffer[0] = 0;
        }),
        LIMIT);

    assertThat(List.of("1", "2", "3", "map/4"))
        .map(key -> (int) ring.get(store.get(key), LIMIT).value().orElseThrow()[0])
        .containsExactly(1, 2, 3, 4);
  }

  @Test
  void theResultOfAnUpdateIsIndependentOfTheArrayOfItsFunction() {
    byte[] buffer = {1};
    var updated = ring.get(client.store().update("key", old -> Update.set(buffer)), LIMIT);
    buffer[0] = 2;

    assertThat(updated.entry().value().orElseThrow()).containsExactly(1);
  }

  @Test
  void everyOperationRefusesAnUnpairedSurrogate() throws ReflectiveOperationException {
    ApiCalls calls = new ApiCalls(byte[].class, () -> new byte[1]);
    Map<String, String> outcomes = new TreeMap<>();
    for (Method method : operations(calls)) {
      String name = method.getDeclaringClass().getSimpleName() + "." + method.getName();
      if (List.of(method.getParameterTypes()).contains(String.class)
          && !TAKES_ANY_TEXT.contains(name)) {
        outcomes.put(method.toString(), outcome(calls, method));
      }
    }

    assertThat(outcomes).hasSizeGreaterThan(80);
    outcomes.values().removeIf("INVALID"::equals);
    assertThat(outcomes).isEmpty();
  }

  private String outcome(ApiCalls calls, Method method) throws ReflectiveOperationException {
    try {
      return ring.get(
          calls
              .call(client, method, "key", UNPAIRED)
              .handle((value, thrown) ->
                  thrown == null ? "OK " + value : ApiFailures.of(thrown).kind().name()),
          LIMIT);
    } catch (InvocationTargetException thrown) {
      return thrown.getCause() instanceof IllegalArgumentException
          ? KringleException.Kind.INVALID.name()
          : thrown.getCause().toString();
    }
  }

  @Test
  void theKeysInOptionsRefuseAnUnpairedSurrogate() {
    List<Function<String, ?>> options =
        List.of(
            CallOptions.timeout(LIMIT)::idempotencyKey,
            TaskOptions.DEFAULT::unique,
            TaskOptions.DEFAULT::lane,
            TaskOptions.DEFAULT::tenant);

    assertThat(options)
        .allSatisfy(option -> {
          assertThat(option.apply("a\ud800\udc00")).isNotNull();
          assertThatIllegalArgumentException()
              .isThrownBy(() -> option.apply(UNPAIRED))
              .withMessageContaining("unpaired surrogate");
        });
  }
}
