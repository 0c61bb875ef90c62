package io.kringle.node.spi.json;

import java.util.Optional;

/** Serializes the map values, requests, responses, messages or tasks of one type. Thread-safe. */
public interface PayloadType<T> {

  /**
   * Serializes a value into a new array, which the caller need not copy. The result depends on
   * nothing but the value.
   *
   * @throws IllegalArgumentException if the codec cannot serialize it, or as for {@link
   *     #checkClass}
   */
  byte[] write(T value);

  /**
   * Serializes the body of a request that has a key, and is compared with its retries. Unlike
   * {@link #write}, JSON has its unordered sets and maps in the same order in every JVM.
   */
  default byte[] writeStable(T value) {
    return write(value);
  }

  /**
   * Serializes the next value of a record, with the fields of its stored value that the type does
   * not declare.
   *
   * @throws IllegalArgumentException as for {@link #write}, or if the type cannot read and write
   *     the stored value
   */
  default byte[] rewrite(byte[] stored, T next) {
    return write(next);
  }

  /**
   * Deserializes a value.
   *
   * @throws MalformedEntityException if the bytes do not match the type
   */
  T read(byte[] bytes);

  /**
   * Fails as the first write would, so that a handler is refused before it has done any work.
   *
   * @throws IllegalArgumentException if values of this type would not read back
   */
  default void checkClass() {}

  /** Returns the media type of the serialized values, if the codec has one. */
  Optional<String> contentType();

  /** Returns whether the values are plain bytes, for which no codec runs. */
  default boolean isRaw() {
    return false;
  }
}
