package io.kringle.node.spi.json;

import io.kringle.common.Bytes;
import java.util.Objects;
import java.util.Optional;

/** Serializes values as JSON, and preserves the fields that their type does not declare. */
record JsonPayload<T>(JsonCodec<T> codec, Optional<String> contentType) implements PayloadType<T> {
  /** Shared by all types, because a request may be forwarded as a task or a message. */
  private static final JsonOriginals ORIGINALS = new JsonOriginals();

  @Override
  public byte[] write(T value) {
    return write(value, value);
  }

  @Override
  public byte[] write(T response, Object request) {
    return ORIGINALS
        .write(codec, Objects.requireNonNull(response, "the value is null"), request)
        .array();
  }

  @Override
  public byte[] replace(byte[] stored, T value) {
    return codec.merge(Bytes.of(stored), value).array();
  }

  @Override
  public T read(byte[] bytes) {
    return ORIGINALS.read(codec, Bytes.of(bytes));
  }
}
