package io.kringle.ring;

import java.util.List;

/**
 * The {@linkplain Added added} components of a record that only a newer release knows. A record
 * that a node reads, changes and stores again ends with {@code @Added UnknownFields}, and hands it
 * on to its changed copy: so an older node loses nothing of what a newer one wrote. Further
 * components are added before it. It takes no bytes of its own, on the wire or on disk.
 *
 * @param values the encoded components, in their order
 */
public record UnknownFields(List<Bytes> values) {
  /** Of a record that this release has made. */
  public static final UnknownFields NONE = new UnknownFields(List.of());

  /** Copies the list. */
  public UnknownFields {
    values = List.copyOf(values);
  }
}
