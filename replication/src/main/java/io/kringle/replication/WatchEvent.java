package io.kringle.replication;

import io.kringle.common.Bytes;
import io.kringle.ring.Arc;
import java.util.Optional;

/** A notification to a caller that watches a key or prefix for changes. */
public sealed interface WatchEvent {

  /**
   * The current state of a key. Versions of a key ascend, but intermediate ones may be skipped.
   *
   * @param version 0 if never written; for a tombstone that was already collected, a lower bound
   * @param isPresent whether the key has a value
   * @param value also empty if the watch excludes values
   * @param contentType the media type of the value, if given
   */
  record Changed(
      String key,
      long version,
      boolean isPresent,
      Optional<Bytes> value,
      Optional<String> contentType)
      implements WatchEvent {}

  /**
   * Signals that deletions may have been missed. Earlier events for keys on this arc are void, and
   * the arc's current state follows.
   */
  record Reset(Arc arc) implements WatchEvent {}

  /** Signals that the initial state, or the state after a {@link Reset}, has been delivered. */
  record Current() implements WatchEvent {}

  /** Follows the other events of each batch, if the watch is resumable. */
  record Reached(WatchPosition position) implements WatchEvent {}
}
