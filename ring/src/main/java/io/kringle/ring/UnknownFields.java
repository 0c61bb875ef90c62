package io.kringle.ring;

import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import java.util.List;

/**
 * Preserves the fields of a stored object that only a newer release knows. Such fields are marked
 * {@link Added}. A record that a node reads, modifies and stores again ends with a component of
 * this type, and passes it to the modified copy, so that an older node loses no data. Added
 * components go before it. It adds no bytes on the wire or on disk.
 *
 * @param values the encoded components, in order
 */
public record UnknownFields(List<Bytes> values) {
  /** The value for a record that this release created. */
  public static final UnknownFields NONE = new UnknownFields(List.of());

  private static final int MAX_CLIENT_BYTES = 256;

  public UnknownFields {
    values = List.copyOf(values);
  }

  /**
   * Checks the unknown fields of a record that a client can supply. Without a limit, they would
   * carry data past the limits of all known fields.
   *
   * @throws IllegalArgumentException if their encoding has more than 256 bytes
   */
  public void checkSize() {
    long bytes = values.size();
    for (Bytes value : values) {
      bytes += value.size();
    }
    Ranges.atMost("the size of the unknown fields", MAX_CLIENT_BYTES, bytes);
  }

  /** Estimates the heap that the fields take. */
  public long bytes() {
    return values.isEmpty() ? 0 : values.stream().mapToLong(value -> 48 + value.size()).sum();
  }
}
