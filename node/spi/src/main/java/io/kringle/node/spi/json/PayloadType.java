package io.kringle.node.spi.json;

import io.kringle.ring.Bytes;
import java.util.function.BiFunction;
import java.util.function.Function;

/** How a type of requests, answers or messages travels: as JSON, and {@code byte[]} as it is. */
public final class PayloadType<T> {
  /** One for all types: a request may be passed on as a task, or as a message. */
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
   * Turns a value into bytes.
   *
   * @throws IllegalArgumentException if Jackson cannot write it
   */
  public byte[] write(T value) {
    return write(value, value);
  }

  /** The same for an answer, which keeps the unknown fields of a request of its own class. */
  public byte[] write(T answer, Object request) {
    return writer.apply(answer, request);
  }

  /**
   * Turns bytes into a value.
   *
   * @throws MalformedEntityException if they do not fit the type
   */
  public T read(byte[] bytes) {
    return reader.apply(bytes);
  }
}
