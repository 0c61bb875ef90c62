package io.kringle.node.spi.json;

import io.kringle.KringleCodec;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Type;
import java.util.Objects;
import java.util.Optional;

/** Serializes values with an application's codec, and turns its failures into the usual ones. */
// Justification for the broad catches: a codec is application code, and may throw anything.
@SuppressWarnings("IllegalCatch")
record CodecPayload<T>(KringleCodec codec, Type type) implements PayloadType<T> {
  /** Copies the arrays that it writes, because the application may reuse them. */
  static final KringleCodec BYTES =
      new KringleCodec() {
        @Override
        public byte[] encode(Object value, Type type) {
          return ((byte[]) value).clone();
        }

        @Override
        public Object decode(byte[] bytes, Type type) {
          return bytes;
        }
      };

  @Override
  public byte[] write(T value) {
    Objects.requireNonNull(value, "the value is null");
    try {
      return Objects.requireNonNull(codec.encode(value, type), "the codec returned null");
    } catch (IOException | RuntimeException failure) {
      throw new IllegalArgumentException(
          "cannot serialize " + type.getTypeName() + ": " + failure, failure);
    }
  }

  @Override
  @SuppressWarnings("unchecked") // Justification: a class is checked; type arguments cannot be.
  public T read(byte[] bytes) {
    try {
      Object value = Objects.requireNonNull(codec.decode(bytes, type), "the codec returned null");
      return (T) (type instanceof Class<?> raw ? boxed(raw).cast(value) : value);
    } catch (IOException | RuntimeException | StackOverflowError failure) {
      throw new MalformedEntityException(
          "cannot deserialize " + bytes.length + " bytes as " + type.getTypeName() + ": " + failure,
          failure);
    }
  }

  private static Class<?> boxed(Class<?> type) {
    return type.isPrimitive() ? MethodType.methodType(type).wrap().returnType() : type;
  }

  @Override
  public boolean isRaw() {
    return type == byte[].class;
  }

  @Override
  public Optional<String> contentType() {
    return codec.contentType();
  }
}
