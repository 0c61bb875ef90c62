package io.kringle.spring.cache;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * Decides which classes one cache may instantiate, because any client of the ring can write an
 * entry that names a class. Thread-safe.
 */
final class AllowedTypes {
  /** Classes of the JDK that hold only data. */
  private static final Pattern JDK_VALUES =
      Pattern.compile(
          "boolean|byte|char|short|int|long|float|double"
              + "|java\\.lang\\.(String|Boolean|Byte|Character|Short|Integer|Long|Float|Double)"
              + "|java\\.math\\.Big(Decimal|Integer)|java\\.net\\.URI|java\\.time\\.[A-Z]\\w+"
              + "|java\\.util\\.(UUID|Date|Locale|Currency)|java\\.sql\\.(Date|Time)");

  /** Spring resolves the dimensions of an array by recursion. */
  private static final int MAX_NAME_CHARS = 1_000;

  private final List<String> packages;
  private final Supplier<Stream<Class<?>>> ofMethods;
  private final Set<Class<?>> ofCalls = ConcurrentHashMap.newKeySet();
  private final Set<Class<?>> expected = ConcurrentHashMap.newKeySet();
  private final @Nullable ClassLoader classes;

  AllowedTypes(
      List<String> packages, Supplier<Stream<Class<?>>> ofMethods, @Nullable ClassLoader classes) {
    this.packages = packages.stream().map(name -> name + ".").toList();
    this.ofMethods = ofMethods;
    this.classes = classes;
  }

  /** Allows a type that the application asks for, as if a method declared it. */
  void declare(Class<?> type) {
    ofCalls.add(element(type));
    expect(type);
  }

  /** Notes that the application uses the cache directly, for values of a type. */
  void expect(Class<?> type) {
    expected.add(type);
  }

  boolean isExpected(@Nullable Object value) {
    return expected.stream().anyMatch(type -> value == null || type.isInstance(value));
  }

  /** Allows the class of a value that the application stores, if its package is allowed. */
  void learn(Class<?> type) {
    if (isInAllowedPackage(element(type).getName())) {
      ofCalls.add(element(type));
    }
  }

  /** Returns the class of a name. Loads no class outside the allowed packages. */
  Class<?> resolve(String type) throws IOException {
    if (type.length() > MAX_NAME_CHARS) {
      throw new IOException("a class name has more than " + MAX_NAME_CHARS + " characters");
    }
    String name = type.replace("[]", "");
    if (JDK_VALUES.matcher(name).matches()) {
      return load(type);
    }
    if (isInAllowedPackage(name)) {
      Class<?> loaded = load(type);
      if (declared().noneMatch(each -> each.isAssignableFrom(element(loaded)))) {
        throw new IOException(
            "the class " + type + " is not allowed: no method of this cache declares it");
      }
      return loaded;
    }
    if (declared().noneMatch(each -> isValueClass(each) && each.getName().equals(name))) {
      throw new IOException(
          "the class "
              + type
              + " is not allowed: declare it as the result of the cached method, or add its"
              + " package to kringle.cache.allowed-packages");
    }
    return load(type);
  }

  private static boolean isValueClass(Class<?> type) {
    return type != Object.class && type.getTypeParameters().length == 0;
  }

  private Stream<Class<?>> declared() {
    return Stream.concat(ofMethods.get(), ofCalls.stream());
  }

  private boolean isInAllowedPackage(String name) {
    return packages.stream().anyMatch(name::startsWith);
  }

  private static Class<?> element(Class<?> type) {
    return type.isArray() ? element(type.getComponentType()) : type;
  }

  private Class<?> load(String type) throws IOException {
    try {
      return ClassUtils.forName(type, classes);
    } catch (ClassNotFoundException | LinkageError | IllegalArgumentException missing) {
      throw new IOException("there is no class " + type, missing);
    }
  }
}
