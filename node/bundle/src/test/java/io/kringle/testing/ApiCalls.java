package io.kringle.testing;

import io.kringle.CallOptions;
import io.kringle.EntityType;
import io.kringle.IndexField;
import io.kringle.IndexQuery;
import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.ScanOptions;
import io.kringle.Schedule;
import io.kringle.Seek;
import io.kringle.StoreWrite;
import io.kringle.SubscribeOptions;
import io.kringle.TaskOptions;
import io.kringle.TaskRequest;
import io.kringle.TaskWorker;
import io.kringle.Transaction;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds the asynchronous methods of the API by reflection, and calls them with ordinary values. */
final class ApiCalls {
  private static final Map<Class<?>, Object> ORDINARY =
      Map.ofEntries(
          Map.entry(int.class, 1),
          Map.entry(long.class, 1L),
          Map.entry(boolean.class, false),
          Map.entry(Duration.class, Duration.ofSeconds(5)),
          Map.entry(Optional.class, Optional.empty()),
          Map.entry(List.class, List.of()),
          Map.entry(Set.class, Set.of()),
          Map.entry(Collection.class, List.of("key")),
          Map.entry(Map.class, Map.of()),
          Map.entry(IndexQuery.class, IndexQuery.on("name")),
          Map.entry(IndexField[].class, new IndexField[] {IndexField.text("name")}),
          Map.entry(ScanOptions.class, ScanOptions.prefix("name")),
          Map.entry(CallOptions.class, CallOptions.timeout(Duration.ofSeconds(5))),
          Map.entry(Seek.class, Seek.group("name", new SubscribeOptions.Start.Oldest())),
          Map.entry(Schedule.class, Schedule.every(Duration.ofHours(1))));

  /** The calls that lead from a node to each interface. */
  private final Map<Class<?>, List<Method>> paths = new LinkedHashMap<>();

  private final Class<?> payloadType;
  private final Supplier<byte[]> arrays;

  /** The payload type, {@code String} or {@code byte[]}, is that of maps, queues and the like. */
  ApiCalls(Class<?> payloadType, Supplier<byte[]> arrays) {
    this.payloadType = payloadType;
    this.arrays = arrays;
    findPaths(Kringle.class, List.of());
  }

  static Set<Class<?>> interfaces() {
    Set<Class<?>> found = new LinkedHashSet<>();
    findInterfaces(Kringle.class, found);
    return found;
  }

  static List<Method> operations(Class<?> api) {
    return methods(api).filter(each -> isOperation(api, each)).toList();
  }

  boolean canCall(Method method) {
    return paths.containsKey(method.getDeclaringClass()) && arguments(method, "name").isPresent();
  }

  /** Calls a method with a text for each string. The entity key is for methods of an entity. */
  KringleFuture<?> call(Kringle node, Method method, String entityKey, String text)
      throws ReflectiveOperationException {
    Object target = node;
    for (Method step : paths.get(method.getDeclaringClass())) {
      target =
          step.invoke(
              target, arguments(step, step.getName().equals("ref") ? entityKey : "name").get());
    }
    Object result = method.invoke(target, arguments(method, text).get());
    return (KringleFuture<?>) (result instanceof List<?> all ? all.get(0) : result);
  }

  private Object payload() {
    return payloadType == String.class ? "value" : arrays.get();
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
      // A worker is no way to an API: obtaining one starts it.
      if (isApi(next)
          && next != TaskWorker.class
          && !paths.containsKey(next)
          && arguments(method, "name").isPresent()) {
        findPaths(next, Stream.concat(path.stream(), Stream.of(method)).toList());
      }
    }
  }

  private Optional<Object[]> arguments(Method method, String text) {
    Object[] arguments =
        Arrays.stream(method.getParameters())
            .flatMap(each ->
                elements(each.getParameterizedType())
                    .or(() -> ordinary(each.getType(), text))
                    .stream())
            .toArray();
    return Optional.of(arguments).filter(all -> all.length == method.getParameterCount());
  }

  /** Returns a batch that is not empty, because an empty one needs no request. */
  private Optional<Object> elements(Type type) {
    String name = type.getTypeName();
    if (name.contains("StoreWrite")) {
      return Optional.of(List.of(StoreWrite.put("key", arrays.get())));
    } else if (name.contains("TaskRequest")) {
      return Optional.of(List.of(new TaskRequest<>(payload(), TaskOptions.DEFAULT)));
    } else if (name.startsWith("java.util.Map") && !name.contains("WriteCondition")) {
      return Optional.of(Map.of("key", name.contains("byte[]") ? arrays.get() : payload()));
    }
    return Optional.empty();
  }

  /** Options have a default among their constants; a callback only reads, if it can. */
  private Optional<Object> ordinary(Class<?> type, String text) {
    if (type == String.class) {
      return Optional.of(text);
    } else if (type == byte[].class) {
      return Optional.of(arrays.get());
    } else if (type == Object.class) {
      return Optional.of(payload());
    } else if (type == Class.class) {
      return Optional.of(payloadType);
    } else if (type == EntityType.class) {
      return Optional.of(EntityType.of("type", payloadType, payloadType));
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
