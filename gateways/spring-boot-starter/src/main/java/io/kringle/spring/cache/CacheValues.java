package io.kringle.spring.cache;

import io.kringle.KringleCodec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Type;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.LinkedCaseInsensitiveMap;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;

/**
 * Converts cached values to JSON that names their class, because Spring does not tell a cache which
 * type it expects. Thread-safe.
 *
 * <p>A value is {@code null}, {@code ["com.example.Order", {...}]}, or a container of values such
 * as {@code ["list", value, value]}. A {@code "row"} is a map that ignores the case of its keys.
 * The fields of an object are read by their declared types.
 *
 * @param isResult tests whether a method of the cache can return a value
 */
record CacheValues(ObjectMapper mapper, AllowedTypes types, Predicate<@Nullable Object> isResult)
    implements KringleCodec {
  /**
   * Writing and checking a value takes several times its size. More writers than processors gain
   * nothing, and all threads of a web server together could fill the heap.
   */
  private static final Semaphore WRITERS =
      new Semaphore(2 * Runtime.getRuntime().availableProcessors());

  private static final List<Class<?>> CONTAINERS = List.of(List.class, Set.class, Map.class);

  @Override
  public byte[] encode(Object cached, Type type) throws IOException {
    WRITERS.acquireUninterruptibly();
    try {
      return write(((Cached) cached).value());
    } finally {
      WRITERS.release();
    }
  }

  @Override
  public Cached decode(byte[] bytes, Type type) throws IOException {
    return new Cached(read(bytes));
  }

  /** Serializes a value, and fails with the reason unless it reads back the same. */
  byte[] write(@Nullable Object value) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JsonGenerator json = mapper.createGenerator(bytes)) {
      write(value, json);
    } catch (JacksonException e) {
      throw new IOException(e.getMessage(), e);
    }
    if (value != null && !isResult.test(value)) {
      types.expect(
          CONTAINERS.stream()
              .filter(container -> container.isInstance(value))
              .findFirst()
              .orElse(value.getClass()));
    }
    requireSame(value, read(bytes.toByteArray()));
    return bytes.toByteArray();
  }

  private void write(@Nullable Object value, JsonGenerator json) throws IOException {
    switch (value) {
      case List<?> list -> writeContainer("list", list, json);
      case Set<?> set -> writeContainer("set", set, json);
      case Optional<?> optional -> writeContainer("optional", optional.stream().toList(), json);
      case Map<?, ?> map ->
          writeContainer(
              Differences.ignoresCase(map) ? "row" : "map",
              map.entrySet().stream()
                  .<Object>flatMap(entry -> Stream.of(entry.getKey(), entry.getValue()))
                  .toList(),
              json);
      case Date time when isTimestamp(time) ->
          // Jackson would drop its microseconds.
          writeContainer("timestamp", List.of(time.toInstant()), json);
      case null -> json.writeNull();
      default -> writeObject(value, json);
    }
  }

  /** Goes by the name of the class, because its module is optional. */
  private static boolean isTimestamp(Object value) {
    return value.getClass().getName().equals("java.sql.Timestamp");
  }

  private static void requireSame(@Nullable Object value, @Nullable Object copy)
      throws IOException {
    Set<String> changed = Differences.inState(value, copy);
    if (!changed.isEmpty()) {
      throw new IOException(
          String.join(", ", changed)
              + " would not read back from JSON as it is: cache a record whose fields have exact"
              + " types and are all written, or declare a field transient if a hit may lack it");
    }
  }

  private void writeContainer(String kind, Collection<?> elements, JsonGenerator json)
      throws IOException {
    json.writeStartArray();
    json.writeString(kind);
    for (Object element : elements) {
      write(element, json);
    }
    json.writeEndArray();
  }

  private void writeObject(Object value, JsonGenerator json) throws IOException {
    Class<?> type = publicType(value);
    if (type.getTypeParameters().length > 0 || type == Object[].class) {
      throw new IOException(
          type.getTypeName()
              + " cannot be cached, because the type of its contents is unknown at run time: return"
              + " a List, Set or Map, or wrap the value in a record");
    }
    types.learn(type);
    json.writeStartArray();
    json.writeString(types.resolve(type.getTypeName()).getTypeName());
    mapper.writeValue(json, value);
    json.writeEndArray();
  }

  private static Class<?> publicType(Object value) {
    if (value instanceof Enum<?> constant) {
      return constant.getDeclaringClass();
    }
    return value instanceof ZoneId ? ZoneId.class : value.getClass();
  }

  /** Deserializes a value. The parser limits the depth of nesting. */
  @Nullable Object read(byte[] bytes) throws IOException {
    try (JsonParser json = mapper.createParser(bytes)) {
      json.nextToken();
      Object value = read(json);
      if (!isResult.test(value) && !types.isExpected(value)) {
        throw new IOException(
            "no method of this cache returns "
                + (value == null ? "null" : "this " + value.getClass().getTypeName())
                + "; declare collections as List, Set or Map");
      }
      return value;
    } catch (JacksonException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private @Nullable Object read(JsonParser json) throws IOException {
    if (json.hasToken(JsonToken.VALUE_NULL)) {
      return null;
    }
    String kind = json.hasToken(JsonToken.START_ARRAY) ? json.nextStringValue() : null;
    if (kind == null) {
      throw new IOException("the cached JSON does not name the type of its value");
    }
    return switch (kind) {
      case "list" -> readElements(json);
      case "set" -> new LinkedHashSet<>(readElements(json));
      case "optional" -> readElements(json).stream().filter(each -> each != null).findFirst();
      case "map" -> toMap(readElements(json));
      case "row" -> toRow(toMap(readElements(json)));
      case "timestamp" -> toTimestamp(readElements(json));
      default -> readObject(kind, json);
    };
  }

  private List<@Nullable Object> readElements(JsonParser json) throws IOException {
    List<@Nullable Object> elements = new ArrayList<>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      elements.add(read(json));
    }
    return elements;
  }

  private static Map<?, ?> toMap(List<@Nullable Object> keysAndValues) throws IOException {
    if (keysAndValues.size() % 2 != 0) {
      throw new IOException("a key of the cached map has no value");
    }
    Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
    for (int i = 0; i < keysAndValues.size(); i += 2) {
      map.put(keysAndValues.get(i), keysAndValues.get(i + 1));
    }
    return map;
  }

  private static Map<?, ?> toRow(Map<?, ?> columns) throws IOException {
    Map<String, @Nullable Object> row = new LinkedCaseInsensitiveMap<>(Locale.ROOT);
    for (Map.Entry<?, ?> column : columns.entrySet()) {
      if (!(column.getKey() instanceof String name)) {
        throw new IOException("a column of the cached row has no name");
      }
      row.put(name, column.getValue());
    }
    return row;
  }

  private static Timestamp toTimestamp(List<@Nullable Object> content) throws IOException {
    if (content.size() == 1 && content.get(0) instanceof Instant instant) {
      return Timestamp.from(instant);
    }
    throw new IOException("the cached timestamp is not an instant");
  }

  private @Nullable Object readObject(String type, JsonParser json) throws IOException {
    json.nextToken();
    Object value =
        mapper
            .readerFor(types.resolve(type))
            .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .readValue(json);
    if (json.nextToken() != JsonToken.END_ARRAY) {
      throw new IOException("more JSON follows the value");
    }
    return value;
  }
}
