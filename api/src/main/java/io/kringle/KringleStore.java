package io.kringle;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The replicated key-value store. It is linearizable for each key: an operation takes effect at one
 * moment between its call and its answer.
 *
 * <p>A key has 1 to 1 024 bytes of UTF-8. A value has up to {@code kringle.store.max-value} bytes,
 * 900 KiB unless set; do not change the array after you have passed it.
 *
 * <p>All methods may be called from any thread, and return at once. A stage completes exactly once,
 * at the latest after {@code kringle.store.timeout} unless its method says otherwise, on the thread
 * that {@link Kringle} names. It fails with a {@link KringleException}:
 *
 * <ul>
 *   <li>{@code UNAVAILABLE}: no majority of the replicas can be reached. Nothing was written.
 *   <li>{@code OUTCOME_UNKNOWN}: the write may have taken effect, or may take effect yet.
 *   <li>{@code INVALID}, {@code TOO_LARGE}: an argument is out of range.
 *   <li>{@code OVERLOADED}: too many operations are under way.
 *   <li>{@code CLOSED}: the node is closed.
 * </ul>
 */
public interface KringleStore {

  /**
   * Returns this store with handlers that run on the node's event loop: watchers, changes of an
   * {@link #update}, and the consumers of {@link #forEach}. They must not block, and should return
   * within microseconds.
   */
  KringleStore onLoop();

  /**
   * Reads a key. The entry has no value if the key was deleted, or was never written; then its
   * version is 0.
   */
  CompletionStage<StoreEntry> get(String key);

  /**
   * Reads a key from any replica, also without a majority. The value is one that the key had, but
   * not always the latest. Fails with {@code UNAVAILABLE} only if no replica answers.
   */
  CompletionStage<StoreEntry> getStale(String key);

  /**
   * Reads one page of the keys that have a value, in the order of their ids.
   *
   * @param after {@link StorePage#next} of the page before; empty for the first page
   * @param prefix of the keys; empty for all keys
   * @param limit the largest number of entries on the page, 1 to 1 000
   */
  CompletionStage<StorePage> scan(Optional<String> after, String prefix, int limit);

  /**
   * Reads all keys with a prefix that have a value, page by page. The next page is read when {@code
   * each} has returned for all entries of a page. Ends at the first page that fails, with its
   * failure.
   *
   * @param prefix of the keys; empty for all keys
   * @param action takes one entry after the other; it may block
   * @return the number of entries
   */
  CompletionStage<Long> forEach(String prefix, Consumer<StoreEntry> action);

  /**
   * Reads many keys, each as {@link #get} does. Each leader is asked once for all its keys, which
   * is much faster than single reads. The entries are not a snapshot: each is read at a moment of
   * its own.
   *
   * @param keys up to 4 096. When the values have 64 MiB together, the remaining keys fail with
   *     {@code TOO_LARGE}
   * @return the results in the order of the keys. The stage itself fails with {@code INVALID} if
   *     there are too many keys, and with {@code OVERLOADED}
   */
  CompletionStage<List<KeyResult<StoreEntry>>> getAll(Collection<String> keys);

  /**
   * Writes many keys, each as {@link #put(String, byte[])} does.
   *
   * @param values as many, and as large, as {@link #writeAll} takes
   * @return what {@link #writeAll} returns, in the order of the map
   */
  default CompletionStage<List<KeyResult<WriteResult>>> putAll(Map<String, byte[]> values) {
    return writeAll(
        values.entrySet().stream()
            .map(each -> StoreWrite.put(each.getKey(), each.getValue()))
            .toList());
  }

  /**
   * Puts and deletes values of many keys, each under its own condition. Each leader is asked once
   * for all its keys, which is much faster than single writes. This is no transaction: some writes
   * may succeed and others fail. Several writes of one key take effect in any order.
   *
   * @param writes up to 4 096, whose values have up to 64 MiB together
   * @return the results in the order of the writes. If the stage itself fails, with {@code
   *     INVALID}, {@code TOO_LARGE} or {@code OVERLOADED}, nothing was written
   */
  CompletionStage<List<KeyResult<WriteResult>>> writeAll(List<StoreWrite> writes);

  /** Writes a value, and replaces the present one. */
  default CompletionStage<WriteResult> put(String key, byte[] value) {
    return put(key, value, WriteCondition.NONE, Optional.empty());
  }

  /** Writes text as UTF-8, and replaces the present value. */
  default CompletionStage<WriteResult> put(String key, String value) {
    return put(key, utf8(value));
  }

  /**
   * Writes a value for a limited time. When the time is over, the key is deleted, which makes a new
   * version.
   *
   * @param timeToLive a millisecond to 100 years
   */
  default CompletionStage<WriteResult> put(String key, byte[] value, Duration timeToLive) {
    return put(key, value, WriteCondition.NONE, Optional.of(timeToLive));
  }

  /**
   * Writes text as UTF-8 for a limited time.
   *
   * @param timeToLive a millisecond to 100 years
   */
  default CompletionStage<WriteResult> put(String key, String value, Duration timeToLive) {
    return put(key, utf8(value), timeToLive);
  }

  /** Writes a value if the key has none. */
  default CompletionStage<WriteResult> putIfAbsent(String key, byte[] value) {
    return put(key, value, WriteCondition.ABSENT, Optional.empty());
  }

  /** Writes text as UTF-8 if the key has no value. */
  default CompletionStage<WriteResult> putIfAbsent(String key, String value) {
    return putIfAbsent(key, utf8(value));
  }

  /** Writes a value if the key has one already. */
  default CompletionStage<WriteResult> putIfPresent(String key, byte[] value) {
    return put(key, value, WriteCondition.PRESENT, Optional.empty());
  }

  /**
   * Writes a value if the key is at a version.
   *
   * @param version the expected version; 0 if the key was never written
   */
  default CompletionStage<WriteResult> putIfVersion(String key, byte[] value, long version) {
    return put(key, value, WriteCondition.version(version), Optional.empty());
  }

  /**
   * Writes text as UTF-8 if the key is at a version.
   *
   * @param version the expected version; 0 if the key was never written
   */
  default CompletionStage<WriteResult> putIfVersion(String key, String value, long version) {
    return putIfVersion(key, utf8(value), version);
  }

  /** Deletes the value of a key. {@link WriteResult#written} is false if the key had no value. */
  CompletionStage<WriteResult> delete(String key);

  /** Deletes the value of a key if the key is at a version. */
  CompletionStage<WriteResult> deleteIfVersion(String key, long version);

  /**
   * Reads a value, has {@code change} make a new one, and writes that if no other write came in
   * between. After a conflict it starts again with the newer value, up to 20 times.
   *
   * <p>Fails with {@code RETRIES_EXHAUSTED} after the last conflict, and with {@code REFUSED} if
   * {@code change} throws. If the whole takes longer than ten times {@code kringle.store.timeout},
   * it fails with {@code UNAVAILABLE}. In these cases nothing was written.
   *
   * @param change takes the present value, or empty if there is none, and returns the new one, or
   *     empty to write nothing. It may run several times, and may block
   * @return the entry after the update
   */
  CompletionStage<StoreEntry> update(
      String key, Function<Optional<byte[]>, Optional<byte[]>> change);

  /** Updates text in UTF-8, as {@link #update} does bytes. */
  default CompletionStage<StoreEntry> updateText(
      String key, Function<Optional<String>, Optional<String>> change) {
    return update(
        key,
        bytes ->
            change
                .apply(bytes.map(value -> new String(value, StandardCharsets.UTF_8)))
                .map(KringleStore::utf8));
  }

  /**
   * Returns a view of the store in which values are objects, stored as JSON.
   *
   * @param type a type that Jackson can write and read: a record, a bean, a number, a string
   */
  <T> KringleObjects<T> of(Class<T> type);

  /**
   * Watches a key. The listener gets the present entry first, and then the changes, also when nodes
   * fail. It always gets the latest state; of states that follow each other quickly it may miss the
   * earlier ones.
   *
   * @param listener takes one change after the other; it may block
   * @return completes when the watch is open; fails with {@code OVERLOADED} if this node has 1 024
   *     watches
   */
  CompletionStage<StoreWatch> watch(String key, Consumer<StoreChange> listener);

  /**
   * Watches all keys with a prefix, as {@link #watch(String, Consumer)} does one key. Changes of
   * different keys come in any order. A node can have 64 such watches.
   *
   * @param prefix of the keys; empty for all keys
   */
  CompletionStage<StoreWatch> watchPrefix(String prefix, Consumer<StoreChange> listener);

  /**
   * Watches a key or a prefix, for a listener that takes changes in lists and may be slow. While
   * the listener is busy with a list, no queue builds up: the next list has the latest state of
   * each key that has changed.
   *
   * @param keyOrPrefix a key, or a prefix if {@code isPrefix}
   * @param listener takes a list of changes; it gets the next list when the stage that it returns
   *     has completed
   */
  CompletionStage<StoreWatch> watch(
      String keyOrPrefix,
      boolean isPrefix,
      Function<List<StoreChange>, CompletionStage<?>> listener);

  /**
   * Returns this store with a near cache: {@link #get}, and typed reads, are answered from the
   * memory of this node where possible. All other operations go to the ring.
   *
   * <p>Cached reads are not linearizable. The entry was current at some moment within the last
   * {@link NearCacheOptions#maxStaleness}, in most cases within the time that a message takes. It
   * is never older than an entry that was read or written through the same cache before.
   *
   * <p>The cache exists as long as the node, and counts as one watch of a prefix. Make one, and
   * keep it.
   */
  KringleStore nearCache(NearCacheOptions options);

  /**
   * Writes a value under a condition.
   *
   * @param condition what must be true of the key; otherwise nothing is written
   * @param timeToLive a millisecond to 100 years; empty if the value is to stay
   */
  default CompletionStage<WriteResult> put(
      String key, byte[] value, WriteCondition condition, Optional<Duration> timeToLive) {
    return put(key, value, condition, timeToLive, Optional.empty());
  }

  /**
   * Writes a value with a content type under a condition. Readers get the content type with the
   * value, and the HTTP gateway serves the value as that type. All other writes of this interface
   * leave the value without a content type.
   *
   * @param condition what must be true of the key; otherwise nothing is written
   * @param timeToLive a millisecond to 100 years; empty if the value is to stay
   * @param contentType such as {@code text/csv; charset=utf-8}: 1 to 255 characters, without
   *     control characters; empty for none
   * @throws IllegalArgumentException if the content type is malformed
   */
  CompletionStage<WriteResult> put(
      String key,
      byte[] value,
      WriteCondition condition,
      Optional<Duration> timeToLive,
      Optional<String> contentType);

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
