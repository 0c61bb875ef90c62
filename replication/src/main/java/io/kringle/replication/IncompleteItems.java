package io.kringle.replication;

import io.kringle.common.Bytes;
import io.kringle.replication.ItemCollections.Change;
import io.kringle.replication.ItemCollections.Item;
import io.kringle.ring.Codec;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The items of a collection that an operator recovers from an incomplete replica. Any item may be
 * missing, or older than the others: a copy may have stopped between a total and what it counts.
 * The collection's feature makes them fit together again.
 *
 * <p>A lookup sees the changes so far. An iteration visits the stored items that are not removed.
 */
public final class IncompleteItems {
  private final Codec codec;
  private final Function<String, Optional<Bytes>> byKey;
  private final Function<String, Stream<Item>> byPrefix;
  private final Map<String, Optional<Bytes>> changed = new TreeMap<>();

  /**
   * Creates a view of stored items.
   *
   * @param byPrefix returns the items with a prefix in key order; those that a newer state had
   *     removed may come first
   */
  public IncompleteItems(
      Codec codec,
      Function<String, Optional<Bytes>> byKey,
      Function<String, Stream<Item>> byPrefix) {
    this.codec = codec;
    this.byKey = byKey;
    this.byPrefix = byPrefix;
  }

  public boolean has(String key) {
    return value(key).isPresent();
  }

  /** Returns an item; empty if it is missing, unreadable or of another type. */
  public <T extends Message> Optional<T> find(Class<T> type, String key) {
    return value(key).flatMap(value -> decode(type, value));
  }

  private Optional<Bytes> value(String key) {
    Optional<Bytes> value = changed.get(key);
    return value == null ? byKey.apply(key) : value;
  }

  private <T extends Message> Optional<T> decode(Class<T> type, Bytes value) {
    try {
      return Optional.of(codec.decode(value.array())).filter(type::isInstance).map(type::cast);
    } catch (MalformedMessageException unreadable) {
      return Optional.empty();
    }
  }

  /** Passes the readable items with a prefix to an action, each with the rest of its key. */
  public <T extends Message> void forEach(
      Class<T> type, String prefix, BiConsumer<String, T> action) {
    byPrefix
        .apply(prefix)
        .forEachOrdered(item ->
            changed
                .getOrDefault(item.key(), Optional.of(item.value()))
                .flatMap(value -> decode(type, value))
                .ifPresent(value -> action.accept(item.key().substring(prefix.length()), value)));
  }

  public void put(String key, Message item) {
    Optional<Bytes> value = Optional.of(Bytes.of(codec.encode(item)));
    if (!value.equals(value(key))) {
      changed.put(key, value);
    }
  }

  public void remove(String key) {
    if (has(key)) {
      changed.put(key, Optional.empty());
    }
  }

  /** Removes the items with a prefix, except for those whose key's rest passes a test. */
  public void retain(String prefix, Predicate<String> isKept) {
    byPrefix
        .apply(prefix)
        .map(Item::key)
        .filter(key -> !isKept.test(key.substring(prefix.length())))
        .forEachOrdered(this::remove);
  }

  /** Removes the items with either prefix that lack their counterpart with the other. */
  public void retainPairs(String one, String other) {
    retain(one, rest -> has(other + rest));
    retain(other, rest -> has(one + rest));
  }

  /** Returns all changes. They are written without a log entry, so their size is not limited. */
  public Change changes() {
    List<Item> puts = new ArrayList<>();
    List<String> removed = new ArrayList<>();
    changed.forEach((key, value) ->
        value.ifPresentOrElse(bytes -> puts.add(new Item(key, bytes)), () -> removed.add(key)));
    return new Change(puts, removed);
  }
}
