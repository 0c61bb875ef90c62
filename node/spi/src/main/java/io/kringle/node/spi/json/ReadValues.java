package io.kringle.node.spi.json;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Holds the values that one run of a transaction has read, and finds the one of which a written
 * value is a modified copy, so that the copy keeps its unknown fields. Not thread-safe.
 *
 * <p>A copy is traced by its {@link Parts}. Where a wrong guess would lose unknown fields or give
 * them to another value, the write is refused.
 */
public final class ReadValues {
  /** Bounds the memory of a function that reads one key in a loop. */
  private static final int MAX_READS_PER_KEY = 4;

  private static final class Read {
    final String key;
    final Original<?> original;
    private @Nullable Map<Object, @Nullable Object> parts;

    Read(String key, Original<?> original) {
      this.key = key;
      this.original = original;
    }

    Object value() {
      return Objects.requireNonNull(original.value());
    }

    Map<Object, @Nullable Object> parts() {
      if (parts == null) {
        parts = Parts.of(value());
      }
      return parts;
    }

    boolean hasUnknownFields() {
      return original.document != null;
    }
  }

  private final Map<String, Deque<Read>> byKey = new LinkedHashMap<>();

  /** The latest read of each key that has not been deleted since. */
  private final Map<String, Read> current = new HashMap<>();

  private boolean hasUnknownFields;

  /** Remembers a value that the function has read. */
  public void add(String key, Original<?> original) {
    Read read = new Read(key, original);
    Deque<Read> reads = byKey.computeIfAbsent(key, none -> new ArrayDeque<>(1));
    if (reads.size() == MAX_READS_PER_KEY) {
      reads.removeLast();
    }
    reads.addFirst(read);
    current.put(key, read);
    hasUnknownFields |= read.hasUnknownFields();
  }

  /** Records that the next value of a key replaces nothing. */
  public void deleted(String key) {
    current.remove(key);
  }

  /**
   * Returns the value that was read and that {@code value} continues; empty if there is none, or if
   * no value has unknown fields.
   *
   * @throws IllegalArgumentException if that cannot be told, and unknown fields depend on it
   */
  public Optional<Original<?>> sourceOf(String key, Object value) {
    if (!hasUnknownFields) {
      return Optional.empty();
    }
    List<Read> related =
        byKey.values().stream()
            .flatMap(Deque::stream)
            .filter(read -> read.key.equals(key) || read.value().getClass() == value.getClass())
            .toList();
    Optional<Read> source =
        ReadObjects.contains(value)
            ? related.stream().filter(read -> Parts.isSame(read.value(), value)).findFirst()
            : byParts(key, Parts.of(value), related);
    return source.map(read -> read.original);
  }

  private Optional<Read> byParts(String key, Map<Object, @Nullable Object> parts, List<Read> all) {
    Map<String, Read> sources = new LinkedHashMap<>();
    parts.forEach(
        (name, part) -> {
          List<Read> holders =
              all.stream()
                  .filter(
                      read ->
                          Parts.isCreatedByRead(part) && Parts.isSame(read.parts().get(name), part))
                  .toList();
          // A part of several values is a constant, such as a default.
          if (holders.size() == 1) {
            sources.putIfAbsent(holders.get(0).key, holders.get(0));
          }
        });
    if (sources.size() > 1 && sources.values().stream().anyMatch(Read::hasUnknownFields)) {
      throw ambiguous();
    }
    return sources.values().stream()
        .findFirst()
        .or(() -> Optional.ofNullable(current.get(key)).filter(old -> continues(old, parts, all)));
  }

  /** Decides about a value that holds no part of any value that was read. */
  private static boolean continues(Read old, Map<Object, @Nullable Object> parts, List<Read> all) {
    if (!old.hasUnknownFields() || parts.isEmpty()) {
      return false;
    }
    List<Object> changed =
        parts.keySet().stream()
            .filter(name -> !Objects.equals(old.parts().get(name), parts.get(name)))
            .toList();
    boolean keepsSome = changed.size() < parts.size();
    boolean hasOnlyKeyAsIdentity = old.parts().values().stream().noneMatch(Parts::isCreatedByRead);
    boolean takesFromAnother =
        all.stream()
            .filter(read -> !read.key.equals(old.key))
            .anyMatch(
                read ->
                    changed.stream()
                        .anyMatch(name -> Objects.equals(read.parts().get(name), parts.get(name))));
    if (keepsSome && (takesFromAnother || !hasOnlyKeyAsIdentity)) {
      throw ambiguous();
    }
    return hasOnlyKeyAsIdentity;
  }

  private static IllegalArgumentException ambiguous() {
    return new IllegalArgumentException(
        "the transaction has read fields that its classes do not declare, and it is unclear whether"
            + " they belong to the value that it puts: change the value with update, which keeps"
            + " them, or delete the key and put a newly built value");
  }
}
