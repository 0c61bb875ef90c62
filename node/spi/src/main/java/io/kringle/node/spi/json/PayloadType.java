package io.kringle.node.spi.json;

import io.kringle.ring.Bytes;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Serializes requests, responses, messages and tasks of one type: as JSON, except that {@code
 * byte[]} is passed through.
 */
public final class PayloadType<T> {
  /** Shared by all types, because a request may be forwarded as a task or a message. */
  private static final JsonOriginals ORIGINALS = new JsonOriginals();

  private final BiFunction<T, Object, byte[]> writer;
  private final Function<byte[], T> reader;

  private PayloadType(BiFunction<T, Object, byte[]> writer, Function<byte[], T> reader) {
    this.writer = writer;
    this.reader = reader;
  }

  public static <T> PayloadType<T> of(Class<T> type) {
    if (type == byte[].class) {
      return new PayloadType<>((value, source) -> (byte[]) value, type::cast);
    }
    JsonCodec<T> codec = new JsonCodec<>(type);
    return new PayloadType<>(
        (value, source) -> ORIGINALS.write(codec, value, source).array(),
        bytes -> ORIGINALS.read(codec, Bytes.of(bytes)));
  }

  /**
   * Serializes a value.
   *
   * @throws IllegalArgumentException if Jackson cannot serialize it
   */
  public byte[] write(T value) {
    return write(value, value);
  }

  /** Serializes a response, with the unknown fields of the request if both have the same class. */
  public byte[] write(T answer, Object request) {
    return writer.apply(answer, request);
  }

  /**
   * Deserializes a value.
   *
   * @throws MalformedEntityException if the bytes do not match the type
   */
  public T read(byte[] bytes) {
    return reader.apply(bytes);
  }
}
