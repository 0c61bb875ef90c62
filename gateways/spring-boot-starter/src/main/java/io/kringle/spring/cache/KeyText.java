package io.kringle.spring.cache;

import static java.util.stream.Collectors.joining;

import io.kringle.node.spi.json.Fields;
import java.io.File;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.nio.charset.Charset;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ReflectionUtils;

/**
 * Describes a cache key by its classes and fields, in the same way in every JVM. Keys that are not
 * equal have different texts, except that arrays count by their contents. JSON would not do,
 * because it omits hidden fields and classes; nor would {@code toString}.
 */
final class KeyText {
  private static final int MAX_DEPTH = 64;
  private static final SpringObjenesis INSTANCES = new SpringObjenesis();

  /** Classes of the JDK whose {@code toString} shows all that their {@code equals} compares. */
  private static final Pattern PRINTABLE =
      Pattern.compile(
          "java\\.lang\\.(Boolean|Byte|Character|Short|Float|Double)"
              + "|java\\.math\\.Big(Decimal|Integer)|java\\.net\\.UR[IL]|java\\.time\\.[A-Z]\\w+"
              + "|java\\.util\\.(UUID|Currency|BitSet|Optional(Int|Long|Double))");

  private KeyText() {}

  /** Returns the text, or throws {@link IllegalArgumentException} with the reason. */
  static String of(Object key) {
    return text(key, 0);
  }

  private static String text(@Nullable Object key, int depth) {
    if (key == null || key instanceof Integer) {
      return String.valueOf(key);
    }
    if (key instanceof Long) {
      return key + "L";
    }
    if (key instanceof String string) {
      return quote(string);
    }
    if (depth > MAX_DEPTH) {
      throw refusal(key, "is part of a cycle, or nested too deeply");
    }
    return scalar(key).or(() -> container(key, depth + 1)).orElseGet(() -> object(key, depth + 1));
  }

  /** Escapes surrogates too, because UTF-8 turns every unpaired one into a question mark. */
  private static String quote(String string) {
    StringBuilder quoted = new StringBuilder("\"");
    for (int i = 0; i < string.length(); i++) {
      char each = string.charAt(i);
      if (each == '"' || each == '\\') {
        quoted.append('\\').append(each);
      } else if (Character.isISOControl(each) || Character.isSurrogate(each)) {
        quoted.append("\\u").append(HexFormat.of().toHexDigits(each));
      } else {
        quoted.append(each);
      }
    }
    return quoted.append('"').toString();
  }

  @SuppressWarnings("JavaUtilDate") // Justification: the application chooses the class of a key.
  private static Optional<String> scalar(Object key) {
    if (key instanceof Enum<?> constant) {
      return Optional.of(constant.getDeclaringClass().getName() + quote(constant.name()));
    }
    String type = key.getClass().getName();
    if (key instanceof Locale locale) {
      return Optional.of(type + quote(locale + " " + locale.toLanguageTag()));
    }
    if (key instanceof Date date && Fields.of(key.getClass()).isEmpty()) {
      // The text of a date depends on the time zone, and only a Timestamp has nanoseconds.
      Object time = type.equals("java.sql.Timestamp") ? date.toInstant() : date.getTime();
      return Optional.of(type + quote(time.toString()));
    }
    boolean isPrintable =
        PRINTABLE.matcher(type).matches()
            || key.getClass() == File.class
            || key instanceof Class<?>
            || key instanceof Method
            || key instanceof Charset
            || key instanceof InetAddress
            || (key instanceof Path path && path.getFileSystem().equals(FileSystems.getDefault()));
    return isPrintable ? Optional.of(type + quote(key.toString())) : Optional.empty();
  }

  /** A collection counts by its elements only if its {@code equals} does. */
  private static Optional<String> container(Object key, int depth) {
    if (key.getClass() == SimpleKey.class) {
      // SimpleKey has no accessor for its parameters.
      return Optional.of(
          "key" + text(new DirectFieldAccessor(key).getPropertyValue("params"), depth));
    }
    if (key.getClass().isArray()) {
      Stream<String> texts =
          IntStream.range(0, Array.getLength(key)).mapToObj(i -> text(Array.get(key, i), depth));
      return Optional.of(join(key.getClass().getTypeName(), texts));
    }
    if (key instanceof Optional<?> optional) {
      return Optional.of(join("optional", texts(optional.stream().toList(), depth)));
    }
    if (key instanceof List<?> list && key.equals(new ArrayList<>(list))) {
      return Optional.of(join("list", texts(list, depth)));
    }
    if (key instanceof Set<?> set && key.equals(new HashSet<>(set))) {
      return Optional.of(join("set", texts(set, depth).sorted()));
    }
    if (key instanceof Map<?, ?> map && key.equals(new HashMap<>(map))) {
      return Optional.of(
          join("map", map.entrySet().stream().map(entry -> pair(entry, depth)).sorted()));
    }
    if (key instanceof Map.Entry<?, ?> entry && key.equals(new SimpleImmutableEntry<>(entry))) {
      return Optional.of(join("entry", Stream.of(pair(entry, depth))));
    }
    return Optional.empty();
  }

  private static String pair(Map.Entry<?, ?> entry, int depth) {
    return text(entry.getKey(), depth) + "=" + text(entry.getValue(), depth);
  }

  private static Stream<String> texts(Collection<?> elements, int depth) {
    return elements.stream().map(element -> text(element, depth));
  }

  private static String join(String kind, Stream<String> texts) {
    return texts.collect(joining(",", kind + "(", ")"));
  }

  private static String object(Object key, int depth) {
    Class<?> type = key.getClass();
    if (!Fields.hasEquals(type)) {
      throw refusal(key, "has no equals method");
    }
    if (!Fields.areAccessible(type)) {
      throw refusal(key, "has fields that are not accessible");
    }
    return join(
        type.getName(),
        identifyingFields(key).stream()
            .map(field -> field.getName() + "=" + text(Fields.get(field, key), depth)));
  }

  /**
   * Omits each field without which a copy still equals the key, such as a cached hash, so that an
   * eviction with an equal key finds the entry. Keys with the same text equal the same copy, and so
   * each other. The fields of a record cannot be set, and all count.
   */
  private static List<Field> identifyingFields(Object key) {
    List<Field> needed = Fields.of(key.getClass());
    if (key instanceof Record) {
      return needed;
    }
    if (!equalsCopy(key, needed)) {
      throw refusal(key, "does not equal a copy of itself");
    }
    for (Field field : Fields.of(key.getClass())) {
      List<Field> others = needed.stream().filter(other -> !other.equals(field)).toList();
      if (equalsCopy(key, others)) {
        needed = others;
      }
    }
    return needed;
  }

  // Justification for the broad catch: the application's equals may fail on an incomplete object.
  @SuppressWarnings("IllegalCatch")
  private static boolean equalsCopy(Object key, List<Field> fields) {
    try {
      Object copy = INSTANCES.newInstance(key.getClass());
      fields.forEach(field -> ReflectionUtils.setField(field, copy, Fields.get(field, key)));
      return key.equals(copy);
    } catch (RuntimeException needsOtherFields) {
      return false;
    }
  }

  private static IllegalArgumentException refusal(Object part, String reason) {
    return new IllegalArgumentException(
        "cannot use a "
            + part.getClass().getName()
            + " in a cache key, because it "
            + reason
            + ": use a record, or choose another key with @Cacheable(key = ...)");
  }
}
