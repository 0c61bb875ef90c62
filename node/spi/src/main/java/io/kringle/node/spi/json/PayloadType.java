package io.kringle.node.spi.json;

import io.kringle.common.Bytes;
import java.util.Optional;

/** Serializes the map values, requests, responses, messages or tasks of one type. Thread-safe. */
public interface PayloadType<T> {

  /**
   * Serializes a value into a new array, which the caller need not copy.
   *
   * @throws IllegalArgumentException if the codec cannot serialize it, or if its JSON would not
   *     read back equal
   */
  byte[] write(T value);

  /** Serializes the next version of a value, with the unknown fields of the previous one. */
  default byte[] write(Original<?> previous, T value) {
    return write(value);
  }

  /** Like {@link #write(Original, Object)}, and keeps what has not changed as it is stored. */
  default byte[] replace(Original<T> stored, T value) {
    return write(value);
  }

  /**
   * Adds the unknown fields of a stored value to its serialized next version, if the stored one has
   * only numbers and constants, so that no copy can be traced to it.
   */
  default byte[] continueUntraceable(byte[] stored, byte[] next) {
    return next;
  }

  /**
   * Deserializes a value.
   *
   * @throws MalformedEntityException if the bytes do not match the type
   */
  T read(byte[] bytes);

  /** Like {@link #read}, for a value that a function turns into its next version. */
  default Original<T> readOriginal(byte[] bytes) {
    return new Original<>(read(bytes), Bytes.of(bytes), null);
  }

  /** Returns whether {@link #write(Object)} refuses every value that could not be read. */
  default boolean checksWrites() {
    return false;
  }

  /** Returns the media type of the serialized values, if the codec has one. */
  Optional<String> contentType();

  /** Returns whether the values are plain bytes, for which no codec runs. */
  default boolean isRaw() {
    return false;
  }
}
