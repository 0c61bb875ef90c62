package io.kringle.node.spi.json;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the instance fields of an application's classes, whatever their annotations say. */
public final class Fields {
  private record Layout(List<Field> accessible, boolean isComplete, boolean hasEquals) {}

  private static final ClassValue<Layout> LAYOUTS =
      new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
          return layout(type);
        }
      };

  private Fields() {}

  private static Layout layout(Class<?> type) {
    List<Field> accessible = new ArrayList<>();
    boolean isComplete = !isJdk(type);
    for (Class<?> each = type; each != null; each = each.getSuperclass()) {
      for (Field field : declaredBy(each)) {
        // The JDK's classes stay closed even with --add-opens, so that all JVMs agree.
        if (!isJdk(each) && field.trySetAccessible()) {
          accessible.add(field);
        } else {
          isComplete = false;
        }
      }
    }
    boolean hasEquals =
        Stream.of(type.getMethods())
            .anyMatch(method ->
                method.getName().equals("equals")
                    && method.getParameterCount() == 1
                    && method.getParameterTypes()[0] == Object.class
                    && method.getDeclaringClass() != Object.class);
    return new Layout(List.copyOf(accessible), isComplete, hasEquals);
  }

  private static List<Field> declaredBy(Class<?> type) {
    return Stream.of(type.getDeclaredFields())
        .filter(field -> !Modifier.isStatic(field.getModifiers()))
        .sorted(Comparator.comparing(Field::getName))
        .toList();
  }

  /** Returns whether a class belongs to the JDK. */
  public static boolean isJdk(Class<?> type) {
    String module = type.getModule().getName();
    return module != null && (module.startsWith("java.") || module.startsWith("jdk."));
  }

  /** Returns the accessible fields, including inherited ones, in the same order in every JVM. */
  public static List<Field> of(Class<?> type) {
    return LAYOUTS.get(type).accessible();
  }

  /** Returns whether {@link #of} returns all fields of a class. */
  public static boolean areAccessible(Class<?> type) {
    return LAYOUTS.get(type).isComplete();
  }

  /** Returns whether a class overrides {@link Object#equals}. */
  public static boolean hasEquals(Class<?> type) {
    return LAYOUTS.get(type).hasEquals();
  }

  /** Returns whether a collection adds fields to a concrete class such as {@code ArrayList}. */
  public static boolean extendsJdkCollection(Class<?> type) {
    Class<?> base = type;
    while (!isJdk(base)) {
      base = base.getSuperclass();
    }
    return base != Object.class
        && !Modifier.isAbstract(base.getModifiers())
        && of(type).stream().anyMatch(field -> !field.isSynthetic());
  }

  /** Returns the value of a field that {@link #of} has returned. */
  public static @Nullable Object get(Field field, Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException impossible) {
      throw new IllegalStateException(field + " was made accessible", impossible);
    }
  }
}
