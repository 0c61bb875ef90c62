package io.kringle.node.spi.json;

import io.kringle.JacksonCodec;
import io.kringle.KringleCodec;
import io.kringle.TypeToken;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.Map;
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
   * Serializes a value that has no declared type, and that is read as its own class. A record of a
   * sealed interface gets its type id, so that it can be read as either.
   */
  public byte[] write(Object value) {
    Class<?> own =
        value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    boolean isContainer = value instanceof Collection<?> || value instanceof Map<?, ?>;
    // Nobody can name the class of such a value, or the types of its contents.
    boolean isUntyped = isContainer || Fields.isJdk(own) || own.getTypeParameters().length > 0;
    return write(value, isUntyped ? Object.class : own);
  }

  /** Like {@link #write(Object)}, for a value that is only ever shown, and needs no constructor. */
  public byte[] writeForDisplay(Object value) {
    return write(value, Object.class);
  }

  private byte[] write(Object value, Class<?> readAs) {
    Class<?> type =
        isJson() && !(value instanceof byte[])
            ? SealedTypes.interfaceOf(value.getClass()).orElse(readAs)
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
    if (codec.isPresent() && !isJson()) {
      return new CodecPayload<>(
          codec.get() instanceof JacksonCodec binary
              ? JacksonCodec.of(JsonFormat.of(binary.mapper()).mapper)
              : codec.get(),
          type);
    }
    JsonFormat format =
        codec
            .map(jackson -> JsonFormat.of(((JacksonCodec) jackson).mapper()))
            .orElse(JsonFormat.DEFAULT);
    return new JsonCodec<>(type, format);
  }
}
