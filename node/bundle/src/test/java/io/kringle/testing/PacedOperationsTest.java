package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleQueue;
import io.kringle.ScanOptions;
import io.kringle.Schedule;
import io.kringle.StoreWrite;
import io.kringle.TaskOptions;
import io.kringle.TaskRequest;
import io.kringle.Transaction;
import io.kringle.node.spi.ApiFailures;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that every asynchronous method of the API keeps the excess of a burst on the calling node,
 * where a cancellation still stops it. The methods are found by reflection, so a new one fails
 * until it passes a window, or is listed here with a reason. {@link OverloadedRingTest} shows what
 * the windows achieve, and must know each that is found here.
 */
class PacedOperationsTest {
  private static final int BURST = 80;
  private static final int WINDOW = 64;
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Pattern LANE = Pattern.compile("the '(.+)' call was cancelled");

  /** The methods, or whole interfaces, that pass no window, by reason. */
  private static final Map<String, List<String>> EXEMPT =
      Map.of(
          "it is answered by the node itself",
          List.of(
              "Kringle.describe",
              "Kringle.health",
              "Kringle.metrics",
              "KringlePeers.list",
              "KringlePeers.remember",
              "KringlePeers.forget"),
          "it is a rare step of an operator",
          List.of(
              "Kringle.stop",
              "Kringle.ended",
              "Kringle.leave",
              "Kringle.startLeave",
              "Kringle.leaveProgress",
              "Kringle.cancelLeave",
              "Kringle.recover",
              "Kringle.recoverGap",
              "Kringle.deleteCollection"),
          "it keeps or frees a resource, and must not wait behind other calls",
          List.of(
              "KringleLeases.renew",
              "KringleLeases.release",
              "Lease",
              "GroupMembership",
              "StoreWatch",
              "TopicSubscription"),
          "it waits for an event, and its number is limited",
          List.of("KringleSaga.outcome"),
          "the receiver admits it",
          List.of("KringleService", "KringleServices", "KringlePeers.connect", "PeerChannel"),
          "a simulated ring has no blobs",
          List.of("KringleBlobs"));

  private static final Map<Class<?>, Object> ORDINARY =
      Map.ofEntries(
          Map.entry(Object.class, "value"),
          Map.entry(Class.class, String.class),
          Map.entry(byte[].class, new byte[1]),
          Map.entry(int.class, 1),
          Map.entry(long.class, 1L),
          Map.entry(boolean.class, false),
          Map.entry(Duration.class, Duration.ofSeconds(5)),
          Map.entry(Optional.class, Optional.empty()),
          Map.entry(List.class, List.of()),
          Map.entry(Set.class, Set.of()),
          Map.entry(Collection.class, List.of("key")),
          Map.entry(Map.class, Map.of()),
          Map.entry(ScanOptions.class, ScanOptions.prefix("name")),
          Map.entry(EntityType.class, EntityType.of("type", String.class, String.class)),
          Map.entry(CallOptions.class, CallOptions.timeout(Duration.ofSeconds(5))),
          Map.entry(Schedule.class, Schedule.every(Duration.ofHours(1))));

  private final Map<String, String> violations = new TreeMap<>();

  /** The calls that lead from a node to each interface. */
  private final Map<Class<?>, List<Method>> paths = new LinkedHashMap<>();

  private final Set<String> lanes = new TreeSet<>();
  private String taskId;

  @Test
  void theExcessOfABurstWaitsOnItsNodeAndDoesNotBeginOnceCancelled()
      throws ReflectiveOperationException {
    findPaths(Kringle.class, List.of());
    Set<Class<?>> interfaces = new LinkedHashSet<>();
    findInterfaces(Kringle.class, interfaces);
    Set<String> unused = new TreeSet<>();
    EXEMPT.values().forEach(unused::addAll);
    Set<String> exempt = Set.copyOf(unused);
    int paced = 0;
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start()) {
      Kringle client = ring.get(ring.joined(ring.addClient()), LIMIT);
      taskId = ring.get(client.tasks().queue("name", String.class).enqueue("task"), LIMIT).id();
      for (Class<?> api : interfaces) {
        for (Method method : methods(api).filter(each -> isOperation(api, each)).toList()) {
          String name = api.getSimpleName() + "." + method.getName();
          if (exempt.contains(name) || exempt.contains(api.getSimpleName())) {
            unused.removeAll(List.of(name, api.getSimpleName()));
          } else if (!paths.containsKey(api) || arguments(method, "name").isEmpty()) {
            violations.put(name, "the test cannot call it");
          } else {
            paced++;
            burst(ring, client, api, method).ifPresent(problem -> violations.put(name, problem));
          }
        }
      }
    }
    assertThat(violations).isEmpty();
    assertThat(unused).as("exemptions without a method").isEmpty();
    assertThat(LaneOperations.ALL)
        .as("the lanes that are overloaded")
        .containsKeys(lanes.toArray(String[]::new));
    assertThat(lanes).hasSizeGreaterThan(25);
    assertThat(paced).isGreaterThan(100);
  }

  private Optional<String> burst(
      SimulatedRing<Kringle> ring, Kringle client, Class<?> api, Method method)
      throws ReflectiveOperationException {
    // Lets the windows shrink again.
    ring.run(Duration.ofSeconds(11));
    List<CompletableFuture<String>> outcomes = new ArrayList<>();
    List<CompletableFuture<?>> derived = new ArrayList<>();
    for (int i = 0; i < BURST; i++) {
      Object target = client;
      for (Method step : paths.get(api)) {
        target =
            step.invoke(
                target, arguments(step, step.getName().equals("ref") ? "name" + i : "name").get());
      }
      Object result = method.invoke(target, arguments(method, text(api, method, i)).get());
      KringleFuture<?> call =
          (KringleFuture<?>) (result instanceof List<?> all ? all.get(0) : result);
      outcomes.add(call.handle((value, thrown) -> outcome(thrown)).toCompletableFuture());
      derived.add(call.thenRun(() -> {}).toCompletableFuture());
    }
    ring.run(Duration.ofNanos(1_000));
    derived.forEach(stage -> stage.cancel(false));
    ring.get(CompletableFuture.allOf(outcomes.toArray(CompletableFuture<?>[]::new)), LIMIT);
    outcomes.forEach(
        each -> LANE.matcher(each.join()).results().forEach(lane -> lanes.add(lane.group(1))));
    long stopped = outcomes.stream().filter(each -> each.join().startsWith("CLOSED")).count();
    return stopped >= BURST - WINDOW
        ? Optional.empty()
        : Optional.of(stopped + " were stopped; the last: " + outcomes.get(BURST - 1).join());
  }

  /** Returns the string argument of a call. Anycasts have a window for each topic. */
  private String text(Class<?> api, Method method, int number) {
    if (api == KringleQueue.class) {
      return taskId;
    }
    return method.getName().endsWith("cast") ? "name" : "name" + number;
  }

  private static String outcome(Throwable thrown) {
    KringleException failure = thrown == null ? null : ApiFailures.of(thrown);
    return failure == null ? "OK" : failure.kind() + " " + failure.getMessage();
  }

  private static boolean isOperation(Class<?> api, Method method) {
    return method.getDeclaringClass() == api
        && method.getGenericReturnType().getTypeName().contains(KringleFuture.class.getName());
  }

  private static Stream<Method> methods(Class<?> api) {
    return Arrays.stream(api.getMethods())
        .filter(method -> !Modifier.isStatic(method.getModifiers()))
        .sorted(Comparator.comparing(Method::toString));
  }

  private static boolean isApi(Class<?> type) {
    return type.isInterface()
        && type.getPackageName().equals("io.kringle")
        && type != KringleFuture.class;
  }

  /** Finds all interfaces that a method returns, also within a future. */
  private static void findInterfaces(Type type, Set<Class<?>> found) {
    if (type instanceof ParameterizedType generic) {
      findInterfaces(generic.getRawType(), found);
      Arrays.stream(generic.getActualTypeArguments()).forEach(each -> findInterfaces(each, found));
    } else if (type instanceof Class<?> api && isApi(api) && found.add(api)) {
      methods(api).forEach(method -> findInterfaces(method.getGenericReturnType(), found));
    }
  }

  private void findPaths(Class<?> api, List<Method> path) {
    paths.put(api, path);
    for (Method method : methods(api).toList()) {
      Class<?> next = method.getReturnType();
      if (isApi(next) && !paths.containsKey(next) && arguments(method, "name").isPresent()) {
        findPaths(next, Stream.concat(path.stream(), Stream.of(method)).toList());
      }
    }
  }

  private static Optional<Object[]> arguments(Method method, String text) {
    Object[] arguments =
        Arrays.stream(method.getParameters())
            .flatMap(
                each ->
                    elements(each.getParameterizedType())
                        .or(() -> ordinary(each.getType(), text))
                        .stream())
            .toArray();
    return Optional.of(arguments).filter(all -> all.length == method.getParameterCount());
  }

  /** Returns a batch that is not empty, because an empty one needs no request. */
  private static Optional<Object> elements(Type type) {
    String name = type.getTypeName();
    if (name.contains("StoreWrite")) {
      return Optional.of(List.of(StoreWrite.put("key", new byte[1])));
    } else if (name.contains("TaskRequest")) {
      return Optional.of(List.of(new TaskRequest<>("task", TaskOptions.DEFAULT)));
    } else if (name.startsWith("java.util.Map") && !name.contains("WriteCondition")) {
      return Optional.of(Map.of("key", name.contains("byte[]") ? new byte[1] : "value"));
    }
    return Optional.empty();
  }

  /** Options have a default among their constants; a callback only reads, if it can. */
  private static Optional<Object> ordinary(Class<?> type, String text) {
    if (type == String.class) {
      return Optional.of(text);
    }
    if (ORDINARY.containsKey(type)) {
      return Optional.of(ORDINARY.get(type));
    }
    for (Field field : type.getFields()) {
      if (field.getType() == type && Modifier.isStatic(field.getModifiers())) {
        try {
          return Optional.of(field.get(null));
        } catch (IllegalAccessException e) {
          throw new LinkageError(field.toString(), e);
        }
      }
    }
    return type.isInterface() && !type.isSealed()
        ? Optional.of(
            Proxy.newProxyInstance(
                Kringle.class.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) ->
                    arguments != null && arguments[0] instanceof Transaction transaction
                        ? transaction.get("key")
                        : null))
        : Optional.empty();
  }
}
