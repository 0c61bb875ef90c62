package io.kringle.node.spi.json;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes values that are certain to read back equal, without parsing their JSON: scalars,
 * collections, and {@linkplain PlainObject objects} that consist of these. It refuses nothing; a
 * value that it does not recognize is read back instead. Thread-safe.
 */
final class PlainValues {
  /** Tests a value that is not null. It may throw whatever the value's class throws. */
  interface Shape {
    boolean matches(Object value) throws Exception;
  }

  static final Shape NEVER = value -> false;

  private static final List<Class<?>> KEYS =
      List.of(String.class, Integer.class, Long.class, UUID.class);
  private static final Set<Class<?>> SCALARS =
      new HashSet<>(
          List.of(
              String.class,
              Boolean.class,
              Byte.class,
              Short.class,
              Integer.class,
              Long.class,
              Float.class,
              Double.class,
              BigInteger.class,
              BigDecimal.class,
              UUID.class,
              byte[].class,
              int[].class,
              long[].class,
              float[].class,
              double[].class,
              Instant.class,
              Duration.class,
              LocalDate.class,
              LocalTime.class,
              LocalDateTime.class,
              OffsetDateTime.class,
              ZonedDateTime.class));

  private final ObjectMapper mapper;
  private final Map<JavaType, DeclaredType> slots = new ConcurrentHashMap<>();

  PlainValues(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  /** A declared type. Its shape is derived on first use, because types may be recursive. */
  final class DeclaredType {
    private final JavaType type;
    private volatile @Nullable Shape shape;

    private DeclaredType(JavaType type) {
      this.type = type;
    }

    // Justification for the broad catch: reading the value back reports what went wrong.
    @SuppressWarnings("IllegalCatch")
    boolean holds(@Nullable Object value) {
      try {
        Shape known = shape;
        if (known == null) {
          // Remains if the type cannot be analysed.
          shape = NEVER;
          known = shapeOf(type);
          shape = known;
        }
        return value == null || known.matches(value);
      } catch (Exception notPlain) {
        return false;
      }
    }
  }

  DeclaredType slot(JavaType type) {
    return slots.computeIfAbsent(type, DeclaredType::new);
  }

  private Shape shapeOf(JavaType type) throws IOException {
    Class<?> raw = type.getRawClass();
    Class<?> boxed = MethodType.methodType(raw).wrap().returnType();
    if (!isMappedAsByDefault(type)) {
      return NEVER;
    } else if (SCALARS.contains(boxed)) {
      return value -> value.getClass() == boxed;
    } else if (raw == Object.class) {
      return this::isUntyped;
    } else if (raw.isEnum()) {
      return enumShape(raw);
    } else if (raw == Optional.class && !type.containedTypeOrUnknown(0).isReferenceType()) {
      DeclaredType content = slot(type.containedTypeOrUnknown(0));
      return value -> content.holds(((Optional<?>) value).orElse(null));
    } else if (raw == List.class || raw == Set.class || raw == Collection.class) {
      DeclaredType element = slot(type.getContentType());
      return value -> Fields.isJdk(value.getClass()) && holdsAll(element, (Collection<?>) value);
    } else if (raw == Map.class && KEYS.contains(type.getKeyType().getRawClass())) {
      Class<?> key = type.getKeyType().getRawClass();
      DeclaredType content = slot(type.getContentType());
      return value -> isMap(value, key, content);
    } else if (raw.isSealed() && raw.isInterface()) {
      return sealedShape(type);
    }
    return PlainObject.of(type, mapper, this);
  }

  private static boolean holdsAll(DeclaredType slot, Collection<?> values) {
    for (Object value : values) {
      if (!slot.holds(value)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isMap(Object value, Class<?> keys, DeclaredType content) {
    if (!Fields.isJdk(value.getClass())) {
      return false;
    }
    for (Map.Entry<?, ?> entry : ((Map<?, ?>) value).entrySet()) {
      if (!isKey(entry.getKey(), keys) || !content.holds(entry.getValue())) {
        return false;
      }
    }
    return true;
  }

  /** The parser rejects a name with half of a surrogate pair. */
  private static boolean isKey(Object key, Class<?> declared) {
    if (key instanceof String name) {
      for (int i = 0; i < name.length(); i++) {
        if (Character.isSurrogate(name.charAt(i))) {
          return false;
        }
      }
    }
    return key.getClass() == declared;
  }

  /** Where the declared type is {@code Object}, only the JSON has to be kept. */
  private boolean isUntyped(Object value) {
    if (SCALARS.contains(value.getClass()) || value instanceof Enum<?>) {
      return true;
    }
    DeclaredType any = slot(mapper.constructType(Object.class));
    return value instanceof Collection<?> elements
        ? Fields.isJdk(value.getClass()) && holdsAll(any, elements)
        : value instanceof Map<?, ?> && isMap(value, String.class, any);
  }

  private Shape enumShape(Class<?> type) throws IOException {
    for (Object constant : type.getEnumConstants()) {
      if (!constant.equals(mapper.readValue(mapper.writeValueAsBytes(constant), type))) {
        return NEVER;
      }
    }
    return type::isInstance;
  }

  private Shape sealedShape(JavaType type) {
    Class<?> raw = type.getRawClass();
    if (type.hasGenericTypes()
        || !SealedTypes.hasTypeId(raw, mapper)
        || PlainObject.isCustomized(type, mapper)) {
      return NEVER;
    }
    Map<Class<?>, DeclaredType> records = new ConcurrentHashMap<>();
    SealedTypes.leaves(raw).forEach(leaf -> records.put(leaf, slot(mapper.constructType(leaf))));
    return value -> {
      DeclaredType record = records.get(value.getClass());
      return record != null && record.holds(value);
    };
  }

  /** Returns whether no module or setting of the application changes how a type is converted. */
  private boolean isMappedAsByDefault(JavaType type) throws IOException {
    ObjectMapper standard = DefaultMapper.INSTANCE;
    DeserializationConfig config = mapper.getDeserializationConfig();
    return mapper.getSerializationConfig().getSerializationFeatures()
            == standard.getSerializationConfig().getSerializationFeatures()
        && config.getDeserializationFeatures()
            == standard.getDeserializationConfig().getDeserializationFeatures()
        && config.getDefaultTyper(type) == null
        && config.getDefaultSetterInfo().equals(JsonSetter.Value.empty())
        && config.findConfigOverride(type.getRawClass()) == null
        && serializer(mapper, type).getClass() == serializer(standard, type).getClass()
        && deserializer(mapper, type).getClass() == deserializer(standard, type).getClass();
  }

  static JsonSerializer<?> serializer(ObjectMapper mapper, JavaType type) throws IOException {
    return mapper.getSerializerProviderInstance().findValueSerializer(type);
  }

  static JsonDeserializer<?> deserializer(ObjectMapper mapper, JavaType type) throws IOException {
    return ((DefaultDeserializationContext) mapper.getDeserializationContext())
        .createDummyInstance(mapper.getDeserializationConfig())
        .findNonContextualValueDeserializer(type);
  }
}
