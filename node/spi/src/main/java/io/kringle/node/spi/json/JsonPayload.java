package io.kringle.node.spi.json;

import io.kringle.common.Bytes;
import java.util.Optional;

/** Serializes values as JSON, and preserves the fields that their type does not declare. */
record JsonPayload<T>(JsonCodec<T> codec, Optional<String> contentType) implements PayloadType<T> {
  @Override
  public byte[] write(T value) {
    return codec.write(value).array();
  }

  @Override
  public byte[] write(Original<?> previous, T value) {
    return codec.write(previous, value).array();
  }

  @Override
  public byte[] replace(Original<T> stored, T value) {
    return codec.merge(stored, value).array();
  }

  @Override
  public boolean checksWrites() {
    return true;
  }

  @Override
  public T read(byte[] bytes) {
    return codec.read(Bytes.of(bytes));
  }

  @Override
  public Original<T> readOriginal(byte[] bytes) {
    return codec.readOriginal(Bytes.of(bytes));
  }
}
