package io.kringle.node.spi.json;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers from which keys a node has read values, so that a modified copy that is put back keeps
 * the JSON fields that its class does not know. Thread-safe.
 *
 * <p>Reads are remembered only for the classes that have met unknown fields, and only for as long
 * as one of their {@link Parts} lives.
 */
public final class ReadKeys {
  private final PartIndex index = new PartIndex(ReadObjects.weakIdentityMap());
  private final Set<Class<?>> incomplete = ConcurrentHashMap.newKeySet();

  /** Those of {@link #incomplete} of which a value had only numbers and constants. */
  private final Set<Class<?>> untraceable = ConcurrentHashMap.newKeySet();

  /** Remembers a value that has just been read. */
  public void add(String key, Original<?> original) {
    Object value = Objects.requireNonNull(original.value());
    if (original.document != null) {
      incomplete.add(value.getClass());
      if (Parts.traceable(value).isEmpty()) {
        untraceable.add(value.getClass());
      }
    }
    if (incomplete.contains(value.getClass())) {
      index.add(key, original);
    }
  }

  /**
   * Returns the value that was read from a key and that {@code value} continues, if any.
   *
   * @throws IllegalArgumentException if the value mixes that one with another
   */
  public Optional<Original<?>> sourceOf(String key, Object value) {
    if (incomplete.isEmpty()) {
      return Optional.empty();
    }
    List<PartIndex.Read> sources =
        index.readOf(value).map(List::of).orElseGet(() -> index.sourcesOf(key, value));
    Optional<PartIndex.Read> own = sources.stream().filter(r -> r.key().equals(key)).findFirst();
    if (own.isPresent()) {
      PartIndex.checkUnmixed(sources);
    }
    return own.map(read -> read.continuedBy(value));
  }

  /** Returns whether a new value may continue a stored one that no part can be traced to. */
  public boolean mayHaveUntraceableSource(Object value) {
    return untraceable.contains(value.getClass()) && !ReadObjects.contains(value);
  }

  /**
   * Checks the result of an update.
   *
   * @throws IllegalArgumentException if it is a copy of another key's value, and unknown fields
   *     would be lost or given to the wrong value
   */
  public void checkNextVersion(String key, Original<?> previous, Object value) {
    if (!incomplete.isEmpty()) {
      index.checkNextVersion(key, previous, value);
    }
  }
}
