package io.kringle.node.spi.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.kringle.common.Bytes;
import java.util.Map;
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
  public byte[] continueUntraceable(byte[] stored, byte[] next) {
    T previous;
    try {
      previous = read(stored);
    } catch (MalformedEntityException ofAnotherType) {
      return next;
    }
    Map<String, JsonNode> unknownFields = ReadObjects.unknownFieldsOf(previous);
    T copy = read(next);
    if (unknownFields.isEmpty()
        || previous.getClass() != copy.getClass()
        || !Parts.traceable(previous).isEmpty()) {
      return next;
    }
    ReadObjects.add(copy, unknownFields);
    return write(copy);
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
