package io.kringle.node.spi.json;

import java.util.Optional;

/** Serializes the map values, requests, responses, messages or tasks of one type. Thread-safe. */
public interface PayloadType<T> {

  /**
   * Serializes a value.
   *
   * @throws IllegalArgumentException if the codec cannot serialize it
   */
  byte[] write(T value);

  /** Serializes a response, with the unknown fields of the request if both have the same class. */
  default byte[] write(T response, Object request) {
    return write(response);
  }

  /** Serializes a value that replaces {@code stored}, and keeps the unknown fields of that. */
  default byte[] replace(byte[] stored, T value) {
    return write(value);
  }

  /**
   * Deserializes a value.
   *
   * @throws MalformedEntityException if the bytes do not match the type
   */
  T read(byte[] bytes);

  /** Returns the media type of the serialized values, if the codec has one. */
  Optional<String> contentType();
}
