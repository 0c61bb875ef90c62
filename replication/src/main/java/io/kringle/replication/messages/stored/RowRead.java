package io.kringle.replication.messages.stored;

import io.kringle.common.Bytes;
import io.kringle.ring.Codec;
import java.util.Optional;

/** The result of reading one stored row: present, absent or corrupt. */
public record RowRead<T>(Optional<T> value, boolean isDamaged) {
  /** Verifies and decodes a row. One of another type counts as corrupt. */
  public static <T extends Stored> RowRead<T> of(
      Codec codec, Class<T> type, Optional<Bytes> sealed) {
    if (sealed.isEmpty()) {
      return new RowRead<>(Optional.empty(), false);
    }
    Stored stored = RecordChecksum.open(codec, sealed.get()).orElse(null);
    return type.isInstance(stored)
        ? new RowRead<>(Optional.of(type.cast(stored)), false)
        : new RowRead<>(Optional.empty(), true);
  }

  /** Returns the value, or {@code none} if it is absent; empty if it is corrupt. */
  public Optional<T> or(T none) {
    return isDamaged || value.isPresent() ? value : Optional.of(none);
  }
}
