package io.kringle.ring;

import java.util.List;

/**
 * Preserves the fields of a stored object that only a newer release knows. Such fields are marked
 * {@link Added}. A record that a node reads, modifies and stores again ends with {@code @Added
 * UnknownFields}, and passes it to the modified copy, so that an older node loses no data. New
 * components go before it. It adds no bytes on the wire or on disk.
 *
 * @param values the encoded components, in order
 */
public record UnknownFields(List<Bytes> values) {
  /** The value for a record that this release created. */
  public static final UnknownFields NONE = new UnknownFields(List.of());

  public UnknownFields {
    values = List.copyOf(values);
  }
}
