package io.kringle.node;

import java.lang.reflect.Proxy;
import java.util.function.BiFunction;

/** Implements a large interface of which a test needs only a few methods. */
public final class Fakes {
  private Fakes() {}

  /** Returns an object that passes the name and the arguments of each call to a function. */
  public static <T> T of(Class<T> type, BiFunction<String, Object[], Object> methods) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> methods.apply(method.getName(), arguments)));
  }
}
