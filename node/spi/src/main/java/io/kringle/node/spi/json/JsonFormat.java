package io.kringle.node.spi.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A Jackson mapper, with what is known about the JSON it writes for each class. Thread-safe. */
final class JsonFormat {
  static final JsonFormat DEFAULT = new JsonFormat(DefaultMapper.INSTANCE);

  /** Shared, because a mapper caches the serializers of each type. */
  private static final LoadingCache<ObjectMapper, JsonFormat> ADOPTED =
      Caffeine.newBuilder()
          .weakKeys()
          .executor(Runnable::run)
          .build(mapper -> new JsonFormat(DefaultMapper.adopt(mapper)));

  /**
   * @param isBean false if the class has a serializer of its own
   * @param written the names of the properties that are written
   * @param ignored the Java names, in lower case, of what annotations exclude from writes or reads
   */
  private record Description(boolean isBean, Set<String> written, Set<String> ignored) {}

  final ObjectMapper mapper;
  final PlainValues plainValues;
  private final Map<Class<?>, Description> descriptions = new ConcurrentHashMap<>();

  JsonFormat(ObjectMapper mapper) {
    this.mapper = mapper;
    this.plainValues = new PlainValues(mapper);
  }

  /** Returns the format of an application's mapper, with the abilities of the default one. */
  static JsonFormat adopting(ObjectMapper mapper) {
    return ADOPTED.get(mapper);
  }

  boolean writes(Class<?> type, String property) {
    return describe(type).written().contains(property);
  }

  /** Returns whether a class is written by a serializer of its own, not property by property. */
  boolean hasOwnSerializer(Class<?> type) {
    return !describe(type).isBean();
  }

  /** Returns whether a class asks, with an annotation, that one of its fields is not kept. */
  boolean ignores(Class<?> type, Field field) {
    return describe(type).ignored().contains(lowerCase(field.getName()));
  }

  private Description describe(Class<?> type) {
    return descriptions.computeIfAbsent(type, this::introspect);
  }

  private Description introspect(Class<?> type) {
    Set<String> written = new HashSet<>();
    try {
      JsonSerializer<?> serializer =
          mapper.getSerializerProviderInstance().findValueSerializer(type);
      serializer.properties().forEachRemaining(property -> written.add(property.getName()));
      return new Description(serializer instanceof BeanSerializerBase, written, ignoredBy(type));
    } catch (JsonMappingException unwritable) {
      return new Description(true, written, ignoredBy(type));
    }
  }

  private Set<String> ignoredBy(Class<?> type) {
    SerializationConfig config = mapper.getSerializationConfig();
    AnnotationIntrospector annotations = config.getAnnotationIntrospector();
    AnnotatedClass annotated = config.introspectClassAnnotations(type).getClassInfo();
    Set<String> names = new HashSet<>();
    JsonIgnoreProperties.Value listed = annotations.findPropertyIgnoralByName(config, annotated);
    if (listed != null) {
      listed.getIgnored().forEach(name -> names.add(lowerCase(name.replaceAll("[-_]", ""))));
    }
    for (AnnotatedMember field : annotated.fields()) {
      if (isIgnored(field, annotations)) {
        names.add(lowerCase(field.getName()));
      }
    }
    for (AnnotatedMember method : annotated.memberMethods()) {
      if (isIgnored(method, annotations)) {
        names.add(lowerCase(method.getName()));
        names.add(lowerCase(method.getName().replaceFirst("^(get|set|is)", "")));
      }
    }
    return names;
  }

  private static boolean isIgnored(AnnotatedMember member, AnnotationIntrospector annotations) {
    JsonProperty.Access access = annotations.findPropertyAccess(member);
    return annotations.hasIgnoreMarker(member)
        || access == JsonProperty.Access.READ_ONLY
        || access == JsonProperty.Access.WRITE_ONLY;
  }

  private static String lowerCase(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
