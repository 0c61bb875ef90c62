package io.kringle.node.spi.json;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.kringle.ring.Bytes;

/**
 * Remembers the JSON of values that were read with fields which their types do not have, so that a
 * value that is passed on loses nothing. Values are known by identity, and forgotten when the
 * application lets go of them. Thread-safe.
 */
public final class JsonOriginals {
  private final Cache<Object, Original> originals =
      Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();

  private record Original(JsonCodec<?> codec, Bytes json) {}

  /** Knows no value yet. */
  public JsonOriginals() {}

  /** As {@link JsonCodec#read}. */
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
   * As {@link JsonCodec#write}, with the unknown fields that the value was read with; or else with
   * those of {@code source}, if that is of the same class.
   *
   * @param source what the value was made from; the value itself if nothing is known of that
   */
  public <T> Bytes write(JsonCodec<T> codec, T value, Object source) {
    Original original = originals.getIfPresent(value);
    if (original == null && source.getClass() == value.getClass()) {
      original = originals.getIfPresent(source);
    }
    return original == null
        ? codec.write(value)
        : original.codec().writeWithUnknown(original.json(), value);
  }
}
