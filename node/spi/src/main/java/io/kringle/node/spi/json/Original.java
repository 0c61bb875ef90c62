package io.kringle.node.spi.json;

import io.kringle.common.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A deserialized value with the JSON that it came from, as the input of an update function. It
 * remembers where the value's objects were, because the function may mutate them.
 *
 * @param <T> the type of the value
 */
public final class Original<T> {
  private final T value;
  final Bytes bytes;

  /** Null if the value has no unknown fields to pass on. */
  final @Nullable ReadDocument document;

  Original(T value, Bytes bytes, @Nullable ReadDocument document) {
    this.value = value;
    this.bytes = bytes;
    this.document = document;
  }

  public T value() {
    return value;
  }
}
