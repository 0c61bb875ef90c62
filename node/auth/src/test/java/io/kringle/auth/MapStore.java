package io.kringle.auth;

import io.kringle.KringleFuture;
import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.StorePage;
import io.kringle.WriteResult;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The part of a store that {@link Tokens} uses, over a map. The real store is a module above. */
final class MapStore {
  private MapStore() {}

  static KringleStore over(SortedMap<String, byte[]> records) {
    return proxy(
        KringleStore.class,
        (self, method, arguments) ->
            future(CompletableFuture.completedFuture(respond(records, method, arguments))));
  }

  static KringleStore failing(Throwable cause) {
    return proxy(
        KringleStore.class,
        (self, method, arguments) -> future(CompletableFuture.failedFuture(cause)));
  }

  private static Object respond(
      SortedMap<String, byte[]> records, Method method, Object[] arguments) {
    return switch (method.getName()) {
      case "get" -> entry(records, (String) arguments[0]);
      case "put" -> {
        byte[] value =
            arguments[1] instanceof String text
                ? text.getBytes(StandardCharsets.UTF_8)
                : (byte[]) arguments[1];
        boolean created = records.put((String) arguments[0], value) == null;
        yield new WriteResult(true, 1, true, created);
      }
      case "delete" -> new WriteResult(records.remove(arguments[0]) != null, 2, false, false);
      case "scan" ->
          new StorePage(
              records.keySet().stream()
                  .filter(key -> key.startsWith((String) arguments[1]))
                  .map(key -> entry(records, key))
                  .toList(),
              Optional.empty(),
              List.of());
      default -> throw new UnsupportedOperationException(method.getName());
    };
  }

  private static StoreEntry entry(SortedMap<String, byte[]> records, String key) {
    return new StoreEntry(key, 1, Optional.ofNullable(records.get(key)));
  }

  private static Object future(Object stage) {
    return proxy(
        KringleFuture.class,
        (self, method, arguments) -> {
          Object result =
              CompletionStage.class
                  .getMethod(method.getName(), method.getParameterTypes())
                  .invoke(stage, arguments);
          return method.getReturnType().isInstance(self) ? future(result) : result;
        });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
