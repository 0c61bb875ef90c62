package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.Schedule;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the rule of {@link KringleFuture} for every asynchronous method that is reachable from a
 * node: a bad argument fails the future, and neither throws nor restarts the node. The methods are
 * found by reflection, so a new feature is covered without a change to this test.
 */
@Tag("integration")
class ApiErrorsTest {
  /** These end the node. */
  private static final Set<String> SKIPPED = Set.of("leave", "startLeave", "stop", "ended");

  private static final Map<Class<?>, Object> ORDINARY =
      Map.ofEntries(
          Map.entry(String.class, "name"),
          Map.entry(Object.class, "value"),
          Map.entry(Class.class, Object.class),
          Map.entry(byte[].class, new byte[1]),
          Map.entry(int.class, 1),
          Map.entry(long.class, 1L),
          Map.entry(boolean.class, false),
          Map.entry(Duration.class, Duration.ofSeconds(1)),
          Map.entry(Optional.class, Optional.empty()),
          Map.entry(List.class, List.of()),
          Map.entry(Set.class, Set.of()),
          Map.entry(Collection.class, List.of()),
          Map.entry(Map.class, Map.of()),
          Map.entry(CallOptions.class, CallOptions.timeout(Duration.ofSeconds(1))),
          Map.entry(Schedule.class, Schedule.every(Duration.ofHours(1))));

  private static final Map<Class<?>, List<Object>> BAD =
      Map.of(
          String.class, List.of("", "x".repeat(70_000), "\uD800"),
          Object.class, List.of(new Unserializable()),
          int.class, List.of(-1, 0, Integer.MAX_VALUE),
          long.class, List.of(Long.MIN_VALUE, Long.MAX_VALUE),
          Duration.class,
              List.of(Duration.ZERO, Duration.ofDays(-1), Duration.ofSeconds(Long.MAX_VALUE)));

  private final Set<String> violations = ConcurrentHashMap.newKeySet();
  private int calls;

  /** A value whose serialization fails. */
  public static class Unserializable {
    public String getValue() {
      throw new UnsupportedOperationException("not serializable");
    }
  }

  @Test
  void aBadArgumentFailsTheFutureAndNeverThrows() throws ReflectiveOperationException {
    try (Kringle node = Kringle.builder().startAndWait()) {
      Map<Class<?>, Object> apis = new LinkedHashMap<>();
      collect(Kringle.class, node, apis);
      for (Map.Entry<Class<?>, Object> api : apis.entrySet()) {
        for (Method method : methods(api.getKey())) {
          if (method.getReturnType() == CompletionStage.class) {
            violations.add(method + " does not return a KringleFuture");
          } else if (method.getReturnType() == KringleFuture.class) {
            callWithBadArguments(api.getValue(), method);
          }
        }
      }

      assertThat(calls).isGreaterThan(200);

      assertThat(violations).isEmpty();
    }
  }

  private static List<Method> methods(Class<?> api) {
    return Arrays.stream(api.getMethods())
        .filter(method -> !Modifier.isStatic(method.getModifiers()))
        .filter(method -> !SKIPPED.contains(method.getName()))
        .sorted(Comparator.comparing(Method::toString))
        .toList();
  }

  /** Follows the methods that return an entry point, such as {@code tasks()} and {@code queue}. */
  private static void collect(Class<?> type, Object api, Map<Class<?>, Object> found)
      throws ReflectiveOperationException {
    found.put(type, api);
    for (Method method : methods(type)) {
      Class<?> returned = method.getReturnType();
      if (returned.isInterface()
          && returned.getSimpleName().startsWith("Kringle")
          && returned != KringleFuture.class
          && !found.containsKey(returned)) {
        Optional<Object[]> arguments = ordinaryArguments(method);
        if (arguments.isPresent()) {
          collect(returned, method.invoke(api, arguments.get()), found);
        }
      }
    }
  }

  private static Optional<Object[]> ordinaryArguments(Method method) {
    List<Object> arguments = new ArrayList<>();
    for (Class<?> type : method.getParameterTypes()) {
      ordinary(type).ifPresent(arguments::add);
    }
    return Optional.of(arguments.toArray()).filter(all -> all.length == method.getParameterCount());
  }

  /** Options have a default among their constants; a callback does nothing. */
  private static Optional<Object> ordinary(Class<?> type) {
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
                ApiErrorsTest.class.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> null))
        : Optional.empty();
  }

  private void callWithBadArguments(Object api, Method method) throws IllegalAccessException {
    Optional<Object[]> ordinary = ordinaryArguments(method);
    for (int index = 0; ordinary.isPresent() && index < method.getParameterCount(); index++) {
      for (Object bad : BAD.getOrDefault(method.getParameterTypes()[index], List.of())) {
        Object[] arguments = ordinary.get().clone();
        arguments[index] = bad;
        call(api, method, arguments, method + ", argument " + index);
      }
    }
  }

  private void call(Object api, Method method, Object[] arguments, String description)
      throws IllegalAccessException {
    calls++;
    try {
      ((KringleFuture<?>) method.invoke(api, arguments)).await(Duration.ofMillis(50));
    } catch (InvocationTargetException thrown) {
      violations.add(description + " threw " + thrown.getCause());
    } catch (KringleException failure) {
      if (String.valueOf(failure.getMessage()).contains("restarting")) {
        violations.add(description + " restarted the node");
      }
    }
  }
}
