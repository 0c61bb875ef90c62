package io.kringle;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A named, typed part of the replicated store.
 *
 * <pre>{@code
 * record Order(String item, int quantity) {}
 * KringleMap<Order> orders = node.store().map("orders", Order.class);
 * orders.put("42", new Order("kringle", 2), Duration.ofDays(30)).await();
 * MapEntry<Order> entry = orders.getEntry("42").await();
 * orders.putIfVersion("42", new Order("kringle", 3), entry.version()).await();
 * }</pre>
 *
 * <p>The key {@code 42} of the map {@code orders} is the key {@code orders/42} of the store, and
 * that whole key has at most 1 024 bytes. The node's {@link KringleCodec} converts the values. With
 * a JSON codec, a record holds what Jackson writes for the value. A write fails if the map's class
 * would not read back, for example because a private field is never written.
 *
 * <p>Each method has the guarantees, limits, threads and failures of its namesake in {@link
 * KringleStore}. In addition, a value that cannot be encoded or decoded fails with {@code INVALID}.
 * A map is a thread-safe handle without state, and need not be closed.
 *
 * @param <V> the type of the values
 */
public interface KringleMap<V> {

  /** Returns the name of this map. */
  String name();

  /** Returns a view whose writes carry the token of a lease; see {@link #guardedBy(long)}. */
  default KringleMap<V> guardedBy(Lease lease) {
    return guardedBy(lease.token());
  }

  /** Returns a view whose writes carry the token of a lease; see {@link #guardedBy(long)}. */
  default KringleMap<V> guardedBy(DetachedLease lease) {
    return guardedBy(lease.token());
  }

  /**
   * Returns a view whose writes carry a fencing token; see {@link KringleStore#guardedBy(long)}.
   * Each key has its own fence.
   *
   * @throws IllegalArgumentException if the token is not positive
   */
  KringleMap<V> guardedBy(long token);

  /** Raises the fence of a key without creating a version. */
  KringleFuture<Void> raiseFence(String key, long token);

  /** Removes the fence of a key, which then accepts every token again. */
  KringleFuture<Void> removeFence(String key);

  /** Reads a value. The result is empty if the key has none. */
  default KringleFuture<Optional<V>> get(String key) {
    return getEntry(key).onLoop().thenApply(MapEntry::value);
  }

  /** Reads a value with its version and expiry. */
  KringleFuture<MapEntry<V>> getEntry(String key);

  /** Reads from any replica, without requiring a majority. The entry may be out of date. */
  KringleFuture<MapEntry<V>> getStale(String key);

  /**
   * Reads up to 4 096 keys, and returns the results in the order of the keys. Fails if any key
   * cannot be read.
   */
  KringleFuture<List<KeyResult<MapEntry<V>>>> getAll(Collection<String> keys);

  /** Reads many keys like {@link #getAll}, and returns the entry or the failure of each. */
  KringleFuture<List<KeyResult<MapEntry<V>>>> getEach(Collection<String> keys);

  /** Reads one page of the keys with a prefix; see {@link #scan(ScanOptions)}. */
  default KringleFuture<MapPage<V>> scan(Optional<String> after, String prefix, int limit) {
    return scan(new ScanOptions(prefix, "", after, limit));
  }

  /**
   * Reads one page of the keys that have a value, in ascending order of their UTF-8 bytes.
   *
   * @param options their prefix and start key are relative to this map
   */
  KringleFuture<MapPage<V>> scan(ScanOptions options);

  /** Reads one page like {@link #scan(ScanOptions)}, without transferring the values. */
  KringleFuture<KeyPage> scanKeys(ScanOptions options);

  /** Counts the keys with a prefix, or all keys of this map if the prefix is empty. */
  KringleFuture<Long> count(String prefix);

  /**
   * Counts the records that a {@link #query} selects, whatever its limit and cursor. It fails as
   * that does.
   */
  KringleFuture<Long> count(IndexQuery query);

  /**
   * Declares a secondary index, which the servers then keep for all writers of this map. Declaring
   * it again changes nothing. The call waits a few seconds for the existing records; after that,
   * the servers go on by themselves.
   *
   * <pre>{@code
   * record Order(String customer, Instant placedAt) {}
   * KringleMap<Order> orders = node.store().map("orders", Order.class);
   * orders.index("by-customer", IndexField.text("customer"), IndexField.time("placedAt")).await();
   * }</pre>
   *
   * <p>A record that lacks a field, or has null in it, is not in the index. It fails with {@code
   * INVALID} if the index exists with other fields, or the map has 8 indexes.
   *
   * @param name 1 to 64 letters, digits, dots, hyphens and underscores
   * @param fields 1 to {@value IndexField#MAX_FIELDS}
   * @return whether the index is complete
   */
  KringleFuture<Boolean> index(String name, IndexField... fields);

  /** Removes an index, and returns whether it existed. Its space is freed in the background. */
  KringleFuture<Boolean> dropIndex(String name);

  /** Lists the indexes of this map. */
  KringleFuture<List<IndexStatus>> indexes();

  /**
   * Reads one page of the records that an index selects, in the order of its fields and then of the
   * keys. The page reflects every write that was acknowledged before the call. A record that
   * changes between two pages may be on both or on neither; all others appear once.
   *
   * <p>It fails with {@code NOT_FOUND} for an unknown index, with {@code UNAVAILABLE} and the
   * progress for one that is not complete, and with {@code INVALID} for a value of the wrong type
   * or the cursor of another query.
   */
  KringleFuture<MapPage<V>> query(IndexQuery query);

  /**
   * Lists the records that are stored, but that an index cannot hold: the value is no JSON object,
   * or a field has the wrong type or is too large.
   *
   * @param after the cursor of the previous page; empty for the first page
   */
  KringleFuture<MismatchPage> mismatches(String index, Optional<String> after);

  /** Performs an action, which may block, for each entry in turn, and returns their number. */
  KringleFuture<Long> forEach(Consumer<MapEntry<V>> action);

  /** Writes a value, replacing any current value and expiry. */
  default KringleFuture<WriteResult> put(String key, V value) {
    return put(key, value, WriteCondition.NONE, Optional.empty());
  }

  /** Writes a value that expires after the given time, from 1 ms to 100 years. */
  default KringleFuture<WriteResult> put(String key, V value, Duration timeToLive) {
    return put(key, value, WriteCondition.NONE, Optional.of(timeToLive));
  }

  /**
   * Writes a value if a condition holds.
   *
   * @param timeToLive from 1 ms to 100 years; empty for no expiry
   */
  KringleFuture<WriteResult> put(
      String key, V value, WriteCondition condition, Optional<Duration> timeToLive);

  /** Writes a value if the key has none. */
  default KringleFuture<WriteResult> putIfAbsent(String key, V value) {
    return put(key, value, WriteCondition.ABSENT, Optional.empty());
  }

  /** Writes a value if the key already has one. */
  default KringleFuture<WriteResult> putIfPresent(String key, V value) {
    return put(key, value, WriteCondition.PRESENT, Optional.empty());
  }

  /** Writes a value if the key has the {@linkplain MapEntry#version version}. */
  default KringleFuture<WriteResult> putIfVersion(String key, V value, long version) {
    return put(key, value, WriteCondition.version(version), Optional.empty());
  }

  /**
   * Writes up to 4 096 keys independently, and returns the results in iteration order. Fails like
   * {@link KringleStore#writeAll} if any key fails.
   */
  KringleFuture<List<KeyResult<WriteResult>>> putAll(Map<String, ? extends V> values);

  /** Writes many keys like {@link #putAll}, and returns the result or the failure of each. */
  KringleFuture<List<KeyResult<WriteResult>>> putEach(Map<String, ? extends V> values);

  /** Deletes a value. {@link WriteResult#written} is false if the key had none. */
  KringleFuture<WriteResult> delete(String key);

  /** Deletes a value if the key has the {@linkplain MapEntry#version version}. */
  KringleFuture<WriteResult> deleteIfVersion(String key, long version);

  /**
   * Deletes the keys with a prefix, or all keys of this map if the prefix is empty, and returns
   * their number. This is not atomic; see {@link KringleStore#deleteByPrefix}.
   */
  KringleFuture<Long> deleteByPrefix(String prefix);

  /** Deletes all values like {@link #deleteByPrefix}, and returns their number. */
  default KringleFuture<Long> clear() {
    return deleteByPrefix("");
  }

  /**
   * Atomically updates a value, like {@link KringleStore#update}. With a JSON codec, the record
   * keeps the fields that the type does not declare, unless the function returns {@link
   * Update#replace}. They are matched by path through objects and maps; in a list, only an
   * unchanged element keeps them. A {@code put} drops them.
   *
   * @param change receives the current value, or empty if there is none. It may be called several
   *     times and may block
   */
  KringleFuture<UpdateResult<MapEntry<V>>> update(
      String key, Function<Optional<V>, Update<V>> change);

  /**
   * Adds to a counter, like {@link KringleStore#increment(String, long)}. The counter is stored as
   * decimal text whatever the codec; a map of {@code Long} with a JSON codec reads it as its value.
   */
  KringleFuture<Long> increment(String key, long delta);

  /**
   * Adds to a counter, and makes it expire if it is new, like {@link KringleStore#increment(String,
   * long, Duration)}.
   *
   * @param timeToLive from 1 ms to 100 years
   */
  KringleFuture<Long> increment(String key, long delta, Duration timeToLive);

  /** Makes the current value expire after the given time; see {@link KringleStore#setExpiry}. */
  default KringleFuture<WriteResult> expire(String key, Duration timeToLive) {
    return setExpiry(key, WriteCondition.NONE, Optional.of(timeToLive));
  }

  /** Removes the expiry of the current value; see {@link KringleStore#setExpiry}. */
  default KringleFuture<WriteResult> persist(String key) {
    return setExpiry(key, WriteCondition.NONE, Optional.empty());
  }

  /** Sets or removes the expiry if a condition holds, like {@link KringleStore#setExpiry}. */
  KringleFuture<WriteResult> setExpiry(
      String key, WriteCondition condition, Optional<Duration> timeToLive);

  /** Watches a key. The listener receives its current state and then its changes, and may block. */
  KringleFuture<StoreWatch> watch(String key, Consumer<MapChange<V>> listener);

  /** Watches the keys with a prefix, or all keys of this map if the prefix is empty. */
  KringleFuture<StoreWatch> watchPrefix(String prefix, Consumer<MapChange<V>> listener);

  /**
   * Returns a view of this map with a {@linkplain KringleStore#nearCache near cache}. Create the
   * view once and reuse it. Each read decodes a new object, so callers share no mutable state.
   *
   * @param options their prefix is relative to this map
   */
  Cached<V> nearCache(NearCacheOptions options);

  /** A view of a map with a near cache. After {@link #close}, its reads go to the ring. */
  interface Cached<V> extends KringleMap<V>, Registration {}
}
