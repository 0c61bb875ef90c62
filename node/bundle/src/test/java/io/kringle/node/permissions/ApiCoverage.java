package io.kringle.node.permissions;

import io.kringle.Kringle;
import io.kringle.KringleClock;
import io.kringle.KringleFuture;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Records which methods of the Java API a test has called. */
final class ApiCoverage {
  private final Set<Method> called = new HashSet<>();

  /** Returns a view that records the calls of a node, and of the interfaces that it returns. */
  Kringle watch(Kringle node) {
    return (Kringle) wrap(Kringle.class, node);
  }

  private Object wrap(Class<?> type, Object target) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) -> {
          try {
            Object result =
                method.isDefault()
                    ? InvocationHandler.invokeDefault(proxy, method, arguments)
                    : method.invoke(target, arguments);
            called.add(method);
            return isApi(method.getReturnType()) ? wrap(method.getReturnType(), result) : result;
          } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
          }
        });
  }

  private static boolean isApi(Class<?> type) {
    return type.isInterface()
        && type.getName().startsWith(Kringle.class.getName())
        && type != KringleFuture.class
        && type != KringleClock.class;
  }

  /** Returns the abstract methods that can be reached from a node, and were never called. */
  Set<String> uncalled() {
    Set<Class<?>> types = new HashSet<>();
    collect(Kringle.class, types);
    return types.stream()
        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
        .filter(method -> Modifier.isAbstract(method.getModifiers()) && !called.contains(method))
        .map(method -> method.getDeclaringClass().getSimpleName() + "." + method.getName())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static void collect(Class<?> type, Set<Class<?>> types) {
    if (isApi(type) && types.add(type)) {
      Stream.of(type.getMethods())
          .filter(method -> !Modifier.isStatic(method.getModifiers()))
          .forEach(method -> collect(method.getReturnType(), types));
    }
  }
}
