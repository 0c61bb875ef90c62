package io.kringle.node.spi.json;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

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
  private final Map<JavaType, JsonCodec<?>> codecs = new ConcurrentHashMap<>();
  private final Map<JavaType, Shape> shapes = new ConcurrentHashMap<>();
  private final Set<Class<?>> passedSubtypes = ConcurrentHashMap.newKeySet();

  private JsonFormat(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  static JsonFormat of(ObjectMapper mapper) {
    return OF_APPLICATIONS.get(mapper);
  }

  @SuppressWarnings("unchecked") // Justification: the map has each type with its own codec.
  <T> JsonCodec<T> codec(Type type) {
    return (JsonCodec<T>)
        codecs.computeIfAbsent(mapper.constructType(type), key -> new JsonCodec<>(key, this));
  }

  /** Judges a class that is written with a type id, because its base type need not list it. */
  void checkSubtype(Class<?> type) {
    if (!passedSubtypes.contains(type)) {
      if (!Fields.isJdk(type)
          && !Iterable.class.isAssignableFrom(type)
          && !Map.class.isAssignableFrom(type)) {
        codec(type).checkClass();
      }
      passedSubtypes.add(type);
    }
  }

  Shape shape(JavaType type) {
    Shape known = shapes.get(type);
    return known != null ? known : shapes.computeIfAbsent(type, key -> Shape.of(key, mapper));
  }
}
