package io.kringle.node.spi.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.BufferRecycler;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A Jackson mapper, with what has been learned about each type. Thread-safe. */
final class JsonFormat {
  static final JsonFormat DEFAULT = new JsonFormat(DefaultMapper.INSTANCE);

  /** Shared, because a mapper caches the serializers of each type. */
  private static final LoadingCache<ObjectMapper, JsonFormat> OF_APPLICATIONS =
      Caffeine.newBuilder()
          .weakKeys()
          .executor(Runnable::run)
          .build(mapper -> new JsonFormat(DefaultMapper.withSealedTypes(mapper)));

  final ObjectMapper mapper;
  private final Map<JavaType, ClassCheck> checks = new ConcurrentHashMap<>();
  private final Map<JavaType, Shape> shapes = new ConcurrentHashMap<>();
  private final Set<Class<?>> passedSubtypes = ConcurrentHashMap.newKeySet();
  private final Consumer<Class<?>> subtypeCheck = this::checkSubtype;

  private JsonFormat(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  static JsonFormat of(ObjectMapper mapper) {
    return OF_APPLICATIONS.get(mapper);
  }

  /** Sealed types and the elements of a generic type get type ids only from the declared type. */
  ObjectWriter writerFor(JavaType type) {
    Class<?> raw = type.getRawClass();
    return type.hasGenericTypes()
            || type.isArrayType()
            || (raw.isSealed() && SealedTypes.hasTypeId(raw, mapper))
        ? mapper.writerFor(type)
        : mapper.writer();
  }

  /** Does what {@link ObjectWriter#writeValueAsBytes} does, through a {@link CheckedGenerator}. */
  byte[] serialize(ObjectWriter writer, @Nullable Object value, @Nullable Origins origins)
      throws IOException {
    BufferRecycler buffers = writer.getFactory()._getBufferRecycler();
    try (ByteArrayBuilder out = new ByteArrayBuilder(buffers)) {
      try (JsonGenerator json = new CheckedGenerator(writer, out, subtypeCheck, origins)) {
        writer.writeValue(json, value);
      }
      return out.getClearAndRelease();
    } finally {
      buffers.releaseToPool();
    }
  }

  /** Returns stored JSON as a type writes it; empty if the type cannot read or write it. */
  // Justification for the broad catch: a deserializer of the application may throw anything.
  @SuppressWarnings("IllegalCatch")
  Optional<JsonSpan> knownPartOf(JsonSpan stored, JavaType type) {
    try {
      Origins origins = new Origins();
      Object value = stored.readWith(mapper.readerFor(type));
      return Optional.of(JsonSpan.of(serialize(writerFor(type), value, origins), origins));
    } catch (IOException | RuntimeException | StackOverflowError mismatch) {
      return Optional.empty();
    }
  }

  /** Runs code of the application, and so holds no lock. */
  void checkClass(JavaType type) {
    ClassCheck check = checks.get(type);
    if (check == null) {
      check = new ClassCheck(type, mapper);
      checks.put(type, check);
    }
    check.requirePassed();
  }

  /** Judges a class that is written with a type id, because its base type need not list it. */
  private void checkSubtype(Class<?> type) {
    if (!passedSubtypes.contains(type)) {
      if (!Fields.isJdk(type)
          && !Iterable.class.isAssignableFrom(type)
          && !Map.class.isAssignableFrom(type)) {
        checkClass(mapper.constructType(type));
      }
      passedSubtypes.add(type);
    }
  }

  Shape shape(JavaType type) {
    Shape known = shapes.get(type);
    return known != null ? known : shapes.computeIfAbsent(type, key -> Shape.of(key, mapper));
  }
}
