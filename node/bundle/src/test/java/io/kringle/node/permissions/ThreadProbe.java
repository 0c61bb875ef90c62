package io.kringle.node.permissions;

import io.kringle.JacksonCodec;
import io.kringle.Kringle;
import io.kringle.KringleCodec;
import io.kringle.KringleFuture;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import tools.jackson.databind.ObjectMapper;

/** Records on which threads a node runs the callbacks, functions and codec that it is given. */
final class ThreadProbe {
  /** The application's code that has run on the event loop without asking for it. */
  final Set<String> onLoop = new TreeSet<>();

  /** The methods whose future has completed later, and has run an ordinary callback. */
  final Set<String> completed = new TreeSet<>();

  /** The methods whose future has run a callback of {@code onLoop()} outside the event loop. */
  final Set<String> indirect = new TreeSet<>();

  /** The methods that have called a function that they were given. */
  final Set<String> calledBack = new TreeSet<>();

  private final BooleanSupplier isOnLoop;

  ThreadProbe(BooleanSupplier isOnLoop) {
    this.isOnLoop = isOnLoop;
  }

  void check(String code) {
    if (isOnLoop.getAsBoolean()) {
      onLoop.add(code);
    }
  }

  KringleCodec codec() {
    KringleCodec json = JacksonCodec.of(new ObjectMapper());
    return new KringleCodec() {
      @Override
      public byte[] encode(Object value, Type type) throws IOException {
        check("encoding " + value);
        return json.encode(value, type);
      }

      @Override
      public Object decode(byte[] bytes, Type type) throws IOException {
        Object value = json.decode(bytes, type);
        check("decoding " + value);
        return value;
      }
    };
  }

  /** Returns a view that probes a node, and all interfaces that can be reached from it. */
  Kringle watch(Kringle node) {
    return (Kringle) view(node);
  }

  private Object view(Object target) {
    if (target instanceof Optional<?> optional) {
      return optional.map(this::view);
    }
    Class<?>[] types =
        target == null || Proxy.isProxyClass(target.getClass())
            ? new Class<?>[0]
            : Stream.of(target.getClass().getInterfaces())
                .filter(ThreadProbe::isHandle)
                .toArray(Class<?>[]::new);
    return types.length == 0
        ? target
        : proxy(
            types,
            (proxy, method, arguments) ->
                method.isDefault()
                    ? probed(
                        name(method), InvocationHandler.invokeDefault(proxy, method, arguments))
                    : call(target, method, arguments));
  }

  private Object call(Object target, Method method, Object[] arguments) throws Throwable {
    String name = name(method);
    for (int i = 0; i < method.getParameterCount(); i++) {
      Class<?> type = method.getParameterTypes()[i];
      Object function = arguments[i];
      if (isFunction(type)) {
        arguments[i] =
            proxy(
                new Class<?>[] {type},
                (proxy, called, values) -> {
                  calledBack.add(name);
                  check("the function of " + name);
                  return invoke(function, called, values);
                });
      }
    }
    return probed(name, invoke(target, method, arguments));
  }

  private Object probed(String name, Object result) {
    if (result instanceof List<?> list && list.stream().anyMatch(KringleFuture.class::isInstance)) {
      return list.stream().map(each -> probed(name, each)).toList();
    }
    if (!(result instanceof KringleFuture<?> future)) {
      return view(result);
    }
    if (!isOnLoop.getAsBoolean() && !future.toCompletableFuture().isDone()) {
      future.whenComplete((value, failure) -> {
        completed.add(name);
        check("a callback of " + name);
      });
      var _ =
          CompletableFuture.allOf(future.toCompletableFuture())
              .whenComplete((value, failure) -> check("allOf of " + name));
      future
          .onLoop()
          .whenComplete((value, failure) -> {
            if (!isOnLoop.getAsBoolean()) {
              indirect.add(name);
            }
          });
    }
    return future.onLoop().thenApply(this::view);
  }

  private static Object proxy(Class<?>[] types, InvocationHandler handler) {
    return Proxy.newProxyInstance(ThreadProbe.class.getClassLoader(), types, handler);
  }

  private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException thrown) {
      throw thrown.getCause();
    }
  }

  private static String name(Method method) {
    return method.getDeclaringClass().getSimpleName() + "." + method.getName();
  }

  /** Returns the methods of the API that return a future. */
  static List<String> methodsWithFutures() {
    return methods()
        .filter(method ->
            classesIn(method.getGenericReturnType()).anyMatch(KringleFuture.class::equals))
        .map(ThreadProbe::name)
        .distinct()
        .toList();
  }

  /** Returns the methods of the API that take a function. */
  static List<String> methodsWithFunctions() {
    return methods()
        .filter(method -> Stream.of(method.getParameterTypes()).anyMatch(ThreadProbe::isFunction))
        .map(ThreadProbe::name)
        .distinct()
        .toList();
  }

  /** Returns the abstract methods of all interfaces that can be reached from a node. */
  private static Stream<Method> methods() {
    Set<Class<?>> types = new HashSet<>();
    collect(Kringle.class, types);
    return types.stream()
        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
        .filter(method -> Modifier.isAbstract(method.getModifiers()));
  }

  private static void collect(Class<?> type, Set<Class<?>> types) {
    if (isHandle(type) && types.add(type)) {
      Stream.of(type.getMethods())
          .filter(method -> !Modifier.isStatic(method.getModifiers()))
          .flatMap(method -> classesIn(method.getGenericReturnType()))
          .forEach(next -> collect(next, types));
    }
  }

  private static Stream<Class<?>> classesIn(Type type) {
    if (type instanceof ParameterizedType generic) {
      return Stream.concat(
              Stream.of(generic.getRawType()), Stream.of(generic.getActualTypeArguments()))
          .flatMap(ThreadProbe::classesIn);
    }
    if (type instanceof WildcardType wildcard) {
      return classesIn(wildcard.getUpperBounds()[0]);
    }
    return type instanceof Class<?> plain ? Stream.of(plain) : Stream.empty();
  }

  private static boolean isHandle(Class<?> type) {
    return type.isInterface()
        && !type.isSealed()
        && type.getPackage().equals(Kringle.class.getPackage())
        && type != KringleFuture.class;
  }

  private static boolean isFunction(Class<?> type) {
    return type.isAnnotationPresent(FunctionalInterface.class);
  }
}
