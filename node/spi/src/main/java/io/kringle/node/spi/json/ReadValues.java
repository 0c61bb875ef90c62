package io.kringle.node.spi.json;

import io.kringle.common.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the values that one run of a transaction has read, and finds the one of which a written
 * value is a modified copy, so that the copy keeps its unknown fields. Not thread-safe.
 *
 * <p>A copy under another key continues its source only if the source has left its own key when the
 * run ends. Otherwise it is a second value, which has merely borrowed a part. Where a wrong guess
 * would lose unknown fields or give them to another value, the write is refused.
 */
public final class ReadValues {
  /** Bounds the memory of a function that reads one key in a loop. */
  private static final int MAX_READS_PER_KEY = 4;

  /** A copy under another key, without the unknown fields of its source. */
  private record Copy(String sourceKey, Bytes plain) {}

  private final Map<String, Deque<Original<?>>> byKey = new LinkedHashMap<>();

  /** The latest read of each key that has not been deleted since. */
  private final Map<String, Original<?>> current = new HashMap<>();

  /** The keys whose values have been deleted, or replaced by other values. */
  private final Set<String> vacated = new HashSet<>();

  private final Map<String, Copy> copies = new HashMap<>();

  /** The sources of the copies that the function has read back, with the sources' fields. */
  private final Set<String> assumedVacated = new HashSet<>();

  private boolean hasUnknownFields;

  /** Remembers a value that the function has read. */
  public void add(String key, Original<?> original) {
    Deque<Original<?>> reads = byKey.computeIfAbsent(key, none -> new ArrayDeque<>(1));
    if (reads.size() == MAX_READS_PER_KEY) {
      reads.removeLast();
    }
    reads.addFirst(original);
    current.put(key, original);
    hasUnknownFields |= original.document != null;
  }

  /** Records that the function sees what it has written to a key, if anything. */
  public void seen(String key) {
    Optional.ofNullable(copies.get(key)).ifPresent(copy -> assumedVacated.add(copy.sourceKey()));
  }

  /** Records a write of a key, whose value is another from now on. */
  public void replaced(String key) {
    vacated.add(key);
    copies.remove(key);
  }

  /** Records that the next value of a key replaces nothing. */
  public void deleted(String key) {
    replaced(key);
    current.remove(key);
  }

  /**
   * Serializes the value of a put, and has it staged.
   *
   * @throws IllegalArgumentException if its source cannot be told, and unknown fields depend on it
   */
  public <T> void put(String key, T value, PayloadType<T> type, Consumer<byte[]> stage) {
    Optional<PartIndex.Read> source = hasUnknownFields ? sourceOf(key, value) : Optional.empty();
    stage.accept(
        source
            .map(read -> type.write(read.continuedBy(value), value))
            .orElseGet(() -> type.write(value)));
    source.ifPresent(
        read -> {
          if (read.key().equals(key)) {
            vacated.remove(key);
          } else if (read.document() != null && !ReadObjects.contains(value)) {
            copies.put(key, new Copy(read.key(), Bytes.of(type.write(value))));
          }
        });
  }

  /**
   * Checks the result of an update, and has it staged.
   *
   * @throws IllegalArgumentException if it is a copy of another key's value, and unknown fields
   *     would be lost or given to the wrong value
   */
  public void update(String key, Original<?> previous, Object value, Runnable stage) {
    if (hasUnknownFields) {
      index().checkNextVersion(key, previous, value);
    }
    boolean stays =
        !vacated.contains(key)
            && (Parts.isSame(previous.value(), value) || !ReadObjects.contains(value));
    stage.run();
    if (stays) {
      vacated.remove(key);
    }
  }

  /**
   * Ends the run. Returns the values that must replace the staged copies whose sources have stayed.
   *
   * @throws IllegalArgumentException if the function has already built on such a copy
   */
  public Map<String, Bytes> corrections() {
    if (!vacated.containsAll(assumedVacated)) {
      throw PartIndex.unclear();
    }
    Map<String, Bytes> corrections = new HashMap<>();
    copies.forEach(
        (key, copy) -> {
          if (!vacated.contains(copy.sourceKey())) {
            corrections.put(key, copy.plain());
          }
        });
    return corrections;
  }

  /** Built on demand, so that reads cost nothing while no value has unknown fields. */
  private PartIndex index() {
    PartIndex index = new PartIndex(new IdentityHashMap<>());
    byKey.forEach((key, reads) -> reads.forEach(read -> index.add(key, read)));
    return index;
  }

  private Optional<PartIndex.Read> sourceOf(String key, Object value) {
    if (ReadObjects.contains(value)) {
      return index().readOf(value);
    }
    List<PartIndex.Read> sources = index().sourcesOf(key, value);
    PartIndex.checkUnmixed(sources);
    return sources.stream()
        .findFirst()
        .or(
            () ->
                Optional.ofNullable(current.get(key))
                    .filter(old -> old.document != null && continues(key, partsOf(old), value))
                    .map(old -> new PartIndex.Read(key, value.getClass(), old.document)));
  }

  /** Decides about a value that holds no part of any value that was read. */
  private boolean continues(String key, Map<Object, @Nullable Object> old, Object value) {
    Map<Object, @Nullable Object> parts = Parts.of(value);
    if (parts.isEmpty()) {
      return false;
    }
    List<Object> changed =
        parts.keySet().stream()
            .filter(name -> !Objects.equals(old.get(name), parts.get(name)))
            .toList();
    boolean keepsSome = changed.size() < parts.size();
    boolean hasOnlyKeyAsIdentity = old.values().stream().noneMatch(Parts::isCreatedByRead);
    boolean takesFromAnother =
        byKey.entrySet().stream()
            .filter(reads -> !reads.getKey().equals(key))
            .flatMap(reads -> reads.getValue().stream())
            .filter(read -> value.getClass().isInstance(read.value()))
            .map(ReadValues::partsOf)
            .anyMatch(
                other ->
                    changed.stream().anyMatch(n -> Objects.equals(other.get(n), parts.get(n))));
    if (keepsSome && (takesFromAnother || !hasOnlyKeyAsIdentity)) {
      throw PartIndex.unclear();
    }
    return hasOnlyKeyAsIdentity;
  }

  private static Map<Object, @Nullable Object> partsOf(Original<?> read) {
    return Parts.of(Objects.requireNonNull(read.value()));
  }
}
