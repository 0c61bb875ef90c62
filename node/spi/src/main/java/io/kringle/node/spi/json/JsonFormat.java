package io.kringle.node.spi.json;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.util.BufferRecycler;
import tools.jackson.core.util.ByteArrayBuilder;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.type.TypeFactory;

/** A Jackson mapper, with what has been learned about each type. Thread-safe. */
final class JsonFormat {
  static final JsonFormat DEFAULT = new JsonFormat(DefaultMapper.INSTANCE);

  /** Shared, because a mapper caches the serializers of each type. */
  private static final LoadingCache<ObjectMapper, JsonFormat> OF_APPLICATIONS =
      Caffeine.newBuilder()
          .weakKeys()
          .executor(Runnable::run)
          .build(mapper -> new JsonFormat(DefaultMapper.withKringlesTypes(mapper)));

  final ObjectMapper mapper;
  final SubclassCheck subclasses = new SubclassCheck(this);
  private final Map<JavaType, ClassCheck> checks = new ConcurrentHashMap<>();
  private final Map<JavaType, Shape> shapes = new ConcurrentHashMap<>();
  private final Set<Class<?>> passedSubtypes = ConcurrentHashMap.newKeySet();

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
  byte[] serialize(
      JavaType type, ObjectWriter writer, @Nullable Object value, @Nullable Origins origins) {
    BufferRecycler buffers = writer.generatorFactory()._getBufferRecycler();
    try (ByteArrayBuilder out = new ByteArrayBuilder(buffers)) {
      try (JsonGenerator json = new CheckedGenerator(this, type, writer, out, origins)) {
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
      return Optional.of(JsonSpan.of(serialize(type, writerFor(type), value, origins), origins));
    } catch (RuntimeException | StackOverflowError mismatch) {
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
  void checkSubtype(Class<?> type) {
    if (!passedSubtypes.contains(type)) {
      if (!Fields.isJdk(type)
          && !Iterable.class.isAssignableFrom(type)
          && !Map.class.isAssignableFrom(type)) {
        checkClass(mapper.constructType(type));
      }
      passedSubtypes.add(type);
    }
  }

  /** Takes the class from what was written, and its type arguments from what is declared. */
  Shape shapeOf(@Nullable Class<?> origin, JavaType declared) {
    TypeFactory types = mapper.getTypeFactory();
    if (origin == null) {
      return shape(TypeFactory.unknownType());
    } else if (declared.hasRawClass(origin)
        || (declared.isMapLikeType() && declared.isTypeOrSuperTypeOf(origin))) {
      return shape(declared);
    }
    return shape(
        Map.class.isAssignableFrom(origin)
            ? types.constructType(Map.class)
            : declared.hasGenericTypes() && declared.isTypeOrSuperTypeOf(origin)
                ? types.constructSpecializedType(declared, origin, true)
                : types.constructType(origin));
  }

  Shape shape(JavaType type) {
    Shape known = shapes.get(type);
    return known != null ? known : shapes.computeIfAbsent(type, key -> Shape.of(key, mapper));
  }
}
