package io.kringle.http;

import io.kringle.KringleFuture;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** An implementation of an interface that records its calls and returns prepared results. */
public final class Stub<T> {
  private final List<String> calls = new ArrayList<>();
  private final Map<String, Function<Object[], Object>> results = new HashMap<>();
  private final T instance;

  public Stub(Class<T> type) {
    instance =
        proxy(
            type,
            (self, method, arguments) -> {
              calls.add(
                  method.getName() + (arguments == null ? "[]" : Arrays.deepToString(arguments)));
              Object result = results.getOrDefault(method.getName(), any -> null).apply(arguments);
              if (method.getReturnType() != KringleFuture.class) {
                return result;
              }
              return future(
                  result instanceof Throwable failure
                      ? CompletableFuture.failedFuture(failure)
                      : CompletableFuture.completedFuture(result));
            });
  }

  public T instance() {
    return instance;
  }

  /** Returns the calls so far, each as the name of the method and its arguments in brackets. */
  public List<String> calls() {
    return calls;
  }

  /** Sets the result of a method. An asynchronous method fails if the result is an exception. */
  public void returns(String method, Object result) {
    computes(method, arguments -> result);
  }

  public void computes(String method, Function<Object[], Object> result) {
    results.put(method, result);
  }

  /** Presents a {@link CompletionStage} as a {@link KringleFuture}. */
  static Object future(Object stage) {
    return proxy(
        KringleFuture.class,
        (self, method, arguments) -> {
          Object result =
              CompletionStage.class
                  .getMethod(method.getName(), method.getParameterTypes())
                  .invoke(stage, arguments);
          return method.getReturnType().isInterface() ? future(result) : result;
        });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
