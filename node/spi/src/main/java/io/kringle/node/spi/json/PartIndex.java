package io.kringle.node.spi.json;

import io.kringle.common.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the stored values from which an object was derived, by the {@link Parts} they share. It
 * holds no part but as a key of the given map, and is as thread-safe as that map.
 */
final class PartIndex {
  /** A value that was read; {@code document} is null if it has no unknown fields. */
  record Read(String key, Class<?> type, @Nullable ReadDocument document) {
    /** Returns the previous version for a value that continues this one. */
    Original<?> continuedBy(Object value) {
      return new Original<>(value, Bytes.EMPTY, document);
    }
  }

  /** {@code name} is that of a field, or {@link #WHOLE}. */
  record Place(Read read, Object name) {}

  private static final Object WHOLE = new Object();

  /** Marks a part that two reads have returned, such as a default. No field has its name. */
  private static final Place CONSTANT = new Place(new Read("", Void.class, null), new Object());

  private final Map<Object, Place> places;

  /** Creates an index in an empty map that compares its keys by identity. */
  PartIndex(Map<Object, Place> places) {
    this.places = places;
  }

  void add(String key, Original<?> original) {
    Object value = Objects.requireNonNull(original.value());
    Read read = new Read(key, value.getClass(), original.document);
    places.put(value, new Place(read, WHOLE));
    Parts.traceable(value)
        .forEach((name, part) -> places.merge(part, new Place(read, name), (a, b) -> CONSTANT));
  }

  /** Returns the read that has returned this very object. */
  Optional<Read> readOf(Object value) {
    return find(WHOLE, value);
  }

  /**
   * Returns one read for each key whose value has a part in the same field as a new value for
   * {@code key}. A value of another key counts only if it has the same class.
   */
  List<Read> sourcesOf(String key, Object value) {
    Map<String, Read> sources = new LinkedHashMap<>();
    Parts.traceable(value)
        .forEach(
            (name, part) ->
                find(name, part)
                    .filter(read -> read.key().equals(key) || read.type() == value.getClass())
                    .ifPresent(read -> sources.putIfAbsent(read.key(), read)));
    return List.copyOf(sources.values());
  }

  private Optional<Read> find(Object name, Object part) {
    return Optional.ofNullable(places.get(part))
        .filter(place -> place.name().equals(name))
        .map(Place::read);
  }

  /** Refuses a value that mixes several values, if one of them has unknown fields. */
  static void checkUnmixed(List<Read> sources) {
    if (sources.size() > 1 && haveUnknownFields(sources)) {
      throw unclear();
    }
  }

  /** Refuses a result of an update that is a copy of another key's value, and not of its own. */
  void checkNextVersion(String key, Original<?> previous, Object value) {
    if (ReadObjects.contains(value)) {
      return;
    }
    Map<Object, Object> own = Parts.traceable(Objects.requireNonNull(previous.value()));
    Map<Object, Object> parts = Parts.traceable(value);
    if (own.isEmpty()
        || own.entrySet().stream().anyMatch(p -> p.getValue().equals(parts.get(p.getKey())))) {
      return;
    }
    List<Read> others = sourcesOf(key, value).stream().filter(r -> !r.key().equals(key)).toList();
    if (!others.isEmpty() && (previous.document != null || haveUnknownFields(others))) {
      throw new IllegalArgumentException(
          "the update returns a copy of the value of another key, and one of the two has fields"
              + " that its class does not declare: move the copy with put, in a transaction");
    }
  }

  private static boolean haveUnknownFields(List<Read> reads) {
    return reads.stream().anyMatch(read -> read.document() != null);
  }

  static IllegalArgumentException unclear() {
    return new IllegalArgumentException(
        "values were read with fields that their classes do not declare, and it is unclear whether"
            + " these belong to the value that is put: change the value with update, which keeps"
            + " them, or delete the key and put a newly built value");
  }
}
