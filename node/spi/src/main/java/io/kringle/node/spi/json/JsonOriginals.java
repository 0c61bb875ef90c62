package io.kringle.node.spi.json;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.kringle.common.Bytes;

/**
 * Remembers the original JSON of values that were read with unknown fields, so that forwarding a
 * value loses nothing. Values are held weakly and by identity. Thread-safe.
 */
public final class JsonOriginals {
  private final Cache<Object, Original> originals =
      Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();

  private record Original(JsonCodec<?> codec, Bytes json) {}

  public JsonOriginals() {}

  /** Like {@link JsonCodec#read}, but remembers unknown fields. */
  public <T> T read(JsonCodec<T> codec, Bytes json) {
    return codec
        .readExactly(json)
        .orElseGet(
            () -> {
              T value = codec.read(json);
              originals.put(value, new Original(codec, json));
              return value;
            });
  }

  /**
   * Like {@link JsonCodec#write}, but adds the unknown fields of the value, or else those of {@code
   * source} if it has the same class.
   *
   * @param source the object from which the value was derived, or the value itself
   */
  public <T> Bytes write(JsonCodec<T> codec, T value, Object source) {
    Original original = originals.getIfPresent(value);
    if (original == null && source.getClass() == value.getClass()) {
      original = originals.getIfPresent(source);
    }
    return original == null || !original.codec().canWriteFor(codec)
        ? codec.write(value)
        : original.codec().writeWithUnknown(original.json(), value);
  }
}
