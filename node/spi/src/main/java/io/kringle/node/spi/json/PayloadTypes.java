package io.kringle.node.spi.json;

import io.kringle.JacksonCodec;
import io.kringle.KringleCodec;
import io.kringle.TypeToken;
import java.lang.reflect.Type;
import java.util.Objects;
import java.util.Optional;

/**
 * Provides the serializers for an application's types, according to the node's codec.
 *
 * @param codec the application's codec; empty for {@link DefaultMapper}
 */
public record PayloadTypes(Optional<KringleCodec> codec) {
  public static final PayloadTypes DEFAULT = new PayloadTypes(Optional.empty());

  public <T> PayloadType<T> of(Class<T> type) {
    return create(Objects.requireNonNull(type, "the type is null"));
  }

  public <T> PayloadType<T> of(TypeToken<T> token) {
    return create(token.type());
  }

  /**
   * Serializes a value that has no declared type. A record of a sealed interface gets its type id,
   * so that it can be read as either.
   */
  public byte[] write(Object value) {
    // For the value's own class, Jackson would also look for a deserializer, which may not exist.
    boolean isUntyped = isJson() && !(value instanceof byte[]);
    Class<?> type =
        isUntyped
            ? SealedTypes.interfaceOf(value.getClass()).orElse(Object.class)
            : value.getClass();
    return create(type).write(value);
  }

  private boolean isJson() {
    return codec.isEmpty() || (codec.get() instanceof JacksonCodec jackson && jackson.isJson());
  }

  private <T> PayloadType<T> create(Type type) {
    if (type == byte[].class) {
      return new CodecPayload<>(CodecPayload.BYTES, type);
    }
    KringleCodec chosen = codec.orElseGet(() -> JacksonCodec.of(DefaultMapper.INSTANCE));
    return isJson() && chosen instanceof JacksonCodec jackson
        ? new JsonPayload<>(new JsonCodec<>(type, jackson.mapper()), jackson.contentType())
        : new CodecPayload<>(chosen, type);
  }
}
