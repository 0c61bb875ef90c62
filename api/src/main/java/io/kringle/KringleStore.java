package io.kringle;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The replicated key-value store. Operations on a key are linearizable: each takes effect
 * atomically at some point between the call and its completion.
 *
 * <pre>{@code
 * KringleStore store = node.store();
 * store.put("greeting", "hello").await();
 * store.updateText("greeting", old -> Update.set(old.orElse("") + ", ring")).await();
 * long visits = store.increment("visits", 1).await();
 * }</pre>
 *
 * <p>A key is 1 to 1 024 bytes of UTF-8. A value is at most {@code kringle.store.max-value} bytes
 * (default: 900 KiB). The store copies the arrays that are passed to it.
 *
 * <p>All methods are thread-safe and return immediately. A stage completes exactly once, on the
 * thread described in {@link Kringle}, and within {@code kringle.store.timeout} unless its method
 * states otherwise. It fails with a {@link KringleException} of one of these kinds:
 *
 * <ul>
 *   <li>{@code UNAVAILABLE}: no majority of the replicas is reachable. Nothing was written.
 *   <li>{@code OUTCOME_UNKNOWN}: the write may have taken effect, or may still do so.
 *   <li>{@code INVALID}, {@code TOO_LARGE}: an argument is out of range.
 *   <li>{@code FENCED}: a {@linkplain #guardedBy(long) guarded} write came too late. Nothing was
 *       written.
 *   <li>{@code OVERLOADED}: too many operations are in flight.
 *   <li>{@code CLOSED}: the node is closed. Nothing was written. A call that is in progress when
 *       the node closes fails with {@code OUTCOME_UNKNOWN}.
 * </ul>
 */
public interface KringleStore {

  /**
   * Returns a view whose handlers run on the node's event loop: watch listeners, {@link #update}
   * functions and {@link #forEach} actions. Such handlers must not block, and should return within
   * microseconds.
   */
  KringleStore onLoop();

  /** Returns a view whose writes carry the token of a lease; see {@link #guardedBy(long)}. */
  default KringleStore guardedBy(Lease lease) {
    return guardedBy(lease.token());
  }

  /** Returns a view whose writes carry the token of a lease; see {@link #guardedBy(long)}. */
  default KringleStore guardedBy(DetachedLease lease) {
    return guardedBy(lease.token());
  }

  /**
   * Returns a view in which every write carries a fencing token, including batches and the writes
   * of its maps. A key keeps the newest token that it has seen, its <em>fence</em>. A write with an
   * older token fails with {@code FENCED}. Any other guarded write raises the fence to its token,
   * even if its condition fails or it finds nothing to change.
   *
   * <pre>{@code
   * Duration ttl = Duration.ofSeconds(10);
   * try (Lease lease = node.leases().acquire("report", ttl, ttl).await()) {
   *   node.store().guardedBy(lease).put("report", "done").await();
   * }
   * }</pre>
   *
   * <p>The store only compares numbers, and does not ask whether a lease is held. So guard each key
   * with a single lease. Reads and unguarded writes neither check nor change a fence. A fence
   * survives deletion and expiry, and takes space until it is {@linkplain #removeFence removed}.
   *
   * @param token a positive number, which replaces any token of this view
   * @throws IllegalArgumentException if the token is not positive
   */
  KringleStore guardedBy(long token);

  /**
   * Raises the fence of a key without creating a version. A new holder calls this before it reads a
   * key, so that no earlier holder can change the key after the read.
   *
   * @param token a positive number
   * @return fails with {@code FENCED} if the key has seen a newer token
   */
  KringleFuture<Void> raiseFence(String key, long token);

  /**
   * Removes the fence of a key, if any, without creating a version. The key then accepts every
   * token again, including those of earlier holders. In a guarded view, this fails with {@code
   * FENCED} if the key has seen a newer token.
   */
  KringleFuture<Void> removeFence(String key);

  /**
   * Reads a key. The entry has no value if the key was deleted or never written. A key that was
   * never written has version 0.
   */
  KringleFuture<StoreEntry> get(String key);

  /**
   * Reads a key from any replica, without requiring a majority. The result is a value that the key
   * once had, but not necessarily the latest. Fails with {@code UNAVAILABLE} only if no replica
   * responds.
   */
  KringleFuture<StoreEntry> getStale(String key);

  /** Reads one page of the keys with a prefix; see {@link #scan(ScanOptions)}. */
  default KringleFuture<StorePage> scan(Optional<String> after, String prefix, int limit) {
    return scan(new ScanOptions(prefix, "", after, limit));
  }

  /**
   * Reads one page of the keys that have a value, in ascending order of their UTF-8 bytes. The cost
   * depends on the page size and the number of nodes, not on the other keys in the store. Kringle's
   * own records are omitted, unless the prefix starts with {@link Names#INTERNAL}.
   */
  KringleFuture<StorePage> scan(ScanOptions options);

  /** Reads one page like {@link #scan(ScanOptions)}, without transferring the values. */
  KringleFuture<KeyPage> scanKeys(ScanOptions options);

  /**
   * Counts the keys that a complete {@linkplain #scan(ScanOptions) scan} would return. The count is
   * not a snapshot, and takes time in proportion to its result. The timeout applies to each step.
   *
   * @param prefix the key prefix; empty for all keys
   */
  KringleFuture<Long> count(String prefix);

  /**
   * Deletes all keys with a prefix, in key order and up to 1 000 at a time. The timeout applies to
   * each of those pages. Every key is deleted as by {@link #delete}, so watches see each delete.
   *
   * <p>The operation is not atomic. On success, every key that had a value throughout the call has
   * been deleted once, but a value that is written during the call may remain. A failure ends the
   * operation at the current page. If keys have been deleted by then, the kind is {@code
   * OUTCOME_UNKNOWN} or {@code FENCED}, and the message says how many. It is safe to repeat the
   * call.
   *
   * @param prefix must not be empty or start with {@link Names#INTERNAL}. Kringle's own records are
   *     never deleted
   * @return the number of values that this call deleted
   */
  KringleFuture<Long> deleteByPrefix(String prefix);

  /**
   * Deletes one page of keys, as a step of {@link #deleteByPrefix}. Use it to report progress, to
   * limit the rate or to stop early.
   */
  KringleFuture<DeletedPage> deletePage(ScanOptions options);

  /**
   * Performs an action for each key that has the prefix and a value, in key order. Keys are read
   * page by page; the next page is read after the action has returned for all entries of the
   * current page. If a page cannot be read, the stage fails with that page's failure. Cancelling
   * the stage ends the scan.
   *
   * @param prefix the key prefix; empty for all keys
   * @param action is called sequentially for each entry, and may block
   * @return the number of entries
   */
  KringleFuture<Long> forEach(String prefix, Consumer<StoreEntry> action);

  /**
   * Reads many keys, each like {@link #get}. This sends one request per leader, and is much faster
   * than individual reads. The result is not a snapshot: each key is read at its own point in time.
   *
   * @param keys at most 4 096, with values that total at most 64 MiB
   * @return the results in the order of the keys, none of which is a failure. If a key cannot be
   *     read, the stage fails with that key's kind
   */
  KringleFuture<List<KeyResult<StoreEntry>>> getAll(Collection<String> keys);

  /**
   * Reads many keys like {@link #getAll}, and returns the entry or the failure of each.
   *
   * @param keys at most 4 096. Once the values total 64 MiB, the remaining keys fail with {@code
   *     TOO_LARGE}
   * @return the results in the order of the keys. The stage itself fails with {@code INVALID} if
   *     there are too many keys, or with {@code OVERLOADED}
   */
  KringleFuture<List<KeyResult<StoreEntry>>> getEach(Collection<String> keys);

  /**
   * Writes many keys, each like {@link #put(String, byte[])}. It fails like {@link #writeAll} if
   * any key fails.
   *
   * @param values subject to the limits of {@link #writeAll}
   * @return the results in the iteration order of the map
   */
  default KringleFuture<List<KeyResult<WriteResult>>> putAll(Map<String, byte[]> values) {
    return writeAll(puts(values));
  }

  /** Writes many keys like {@link #putAll}, and returns each result like {@link #writeEach}. */
  default KringleFuture<List<KeyResult<WriteResult>>> putEach(Map<String, byte[]> values) {
    return writeEach(puts(values));
  }

  /**
   * Writes and deletes many keys, each under its own condition. This sends one request per leader,
   * and is much faster than individual writes. The batch is not a transaction: some writes may
   * succeed while others fail. Several writes to the same key take effect in no particular order.
   *
   * <p>If any key fails, the stage fails, with that key's exception as the cause. The kind is
   * {@code FENCED} if a key was fenced, or else {@code OUTCOME_UNKNOWN} if some keys were or may
   * have been written. With any other kind, nothing was written. A condition that does not hold is
   * no failure; see {@link WriteResult#written}.
   *
   * @param writes at most 4 096, with values that total at most 64 MiB
   * @return the results in the order of the writes, none of which is a failure
   */
  KringleFuture<List<KeyResult<WriteResult>>> writeAll(List<StoreWrite> writes);

  /**
   * Writes and deletes many keys like {@link #writeAll}, and returns the result or the failure of
   * each. The stage succeeds even if all keys have failed.
   *
   * @return the results in the order of the writes. If the stage itself fails, with {@code
   *     INVALID}, {@code TOO_LARGE} or {@code OVERLOADED}, nothing was written
   */
  KringleFuture<List<KeyResult<WriteResult>>> writeEach(List<StoreWrite> writes);

  /** Writes a value, replacing any current value. */
  default KringleFuture<WriteResult> put(String key, byte[] value) {
    return put(key, value, WriteCondition.NONE, Optional.empty());
  }

  /** Writes text as UTF-8, replacing any current value. */
  default KringleFuture<WriteResult> put(String key, String value) {
    return put(key, utf8(value));
  }

  /**
   * Writes a value that expires. When the time to live has elapsed, the key is deleted, which
   * creates a new version.
   *
   * @param timeToLive from 1 ms to 100 years
   */
  default KringleFuture<WriteResult> put(String key, byte[] value, Duration timeToLive) {
    return put(key, value, WriteCondition.NONE, Optional.of(timeToLive));
  }

  /**
   * Writes text as UTF-8, as a value that expires.
   *
   * @param timeToLive from 1 ms to 100 years
   */
  default KringleFuture<WriteResult> put(String key, String value, Duration timeToLive) {
    return put(key, utf8(value), timeToLive);
  }

  /** Writes a value if the key has no value. */
  default KringleFuture<WriteResult> putIfAbsent(String key, byte[] value) {
    return put(key, value, WriteCondition.ABSENT, Optional.empty());
  }

  /** Writes text as UTF-8 if the key has no value. */
  default KringleFuture<WriteResult> putIfAbsent(String key, String value) {
    return putIfAbsent(key, utf8(value));
  }

  /** Writes a value if the key already has a value. */
  default KringleFuture<WriteResult> putIfPresent(String key, byte[] value) {
    return put(key, value, WriteCondition.PRESENT, Optional.empty());
  }

  /**
   * Writes a value if the key has the expected version.
   *
   * @param version the expected version; 0 for a key that was never written
   */
  default KringleFuture<WriteResult> putIfVersion(String key, byte[] value, long version) {
    return put(key, value, WriteCondition.version(version), Optional.empty());
  }

  /**
   * Writes text as UTF-8 if the key has the expected version.
   *
   * @param version the expected version; 0 for a key that was never written
   */
  default KringleFuture<WriteResult> putIfVersion(String key, String value, long version) {
    return putIfVersion(key, utf8(value), version);
  }

  /** Deletes the value of a key. {@link WriteResult#written} is false if the key had no value. */
  KringleFuture<WriteResult> delete(String key);

  /** Deletes the value of a key if the key has the expected version. */
  KringleFuture<WriteResult> deleteIfVersion(String key, long version);

  /**
   * Atomically updates a value with optimistic concurrency control. Reads the value, applies {@code
   * change}, and writes the result if no other write intervened. After a conflict, the update
   * starts again with the newer value, up to 20 times. The function can also delete the value or
   * write nothing, and a new value keeps expiry and content type; see {@link Update}.
   *
   * <p>Concurrent updates of one key take turns, so they rarely conflict. At one node they run in
   * the order of their calls, except that later updates overtake a function that blocks for 100 ms
   * or more. The wait counts towards the update's timeout.
   *
   * <p>Fails with {@code RETRIES_EXHAUSTED} after the last conflict, with {@code REFUSED} if {@code
   * change} throws, and with {@code UNAVAILABLE} if the whole update takes more than ten times
   * {@code kringle.store.timeout}. If {@code change} throws a {@link ServiceException}, the update
   * fails with that exception, so a service can report an expected error from within an update. In
   * all these cases nothing was written.
   *
   * @param change receives the current value, or empty if there is none. It may be called several
   *     times and may block
   */
  KringleFuture<UpdateResult<StoreEntry>> update(
      String key, Function<Optional<byte[]>, Update<byte[]>> change);

  /** Atomically updates a value as UTF-8 text, like {@link #update}. */
  default KringleFuture<UpdateResult<StoreEntry>> updateText(
      String key, Function<Optional<String>, Update<String>> change) {
    Objects.requireNonNull(change, "the change is null");
    return update(
        key,
        bytes ->
            change
                .apply(bytes.map(value -> new String(value, StandardCharsets.UTF_8)))
                .map(KringleStore::utf8));
  }

  /**
   * Runs a function as a transaction, which reads and writes up to {@value Transaction#MAX_KEYS}
   * keys. Its writes take effect together or not at all, and only if nothing that it has read has
   * changed. After a conflict the function runs again, up to 100 times. Transactions and the
   * operations on single keys are strictly serializable together.
   *
   * <pre>{@code
   * node.store().transact(tx -> {
   *   if (!tx.get("emails/ann@example.com").isPresent()) {
   *     tx.put("emails/ann@example.com", "ann");
   *     tx.put("users/ann", "ann@example.com");
   *   }
   * }).await();
   * }</pre>
   *
   * <p>A run that is going to conflict may see values that never existed together. If the function
   * throws, its reads are validated: it runs again unless they were consistent. Otherwise the
   * transaction fails with {@code REFUSED} and the exception as the cause, or with the exception
   * itself if that is a {@link ServiceException}.
   *
   * <p>Fails with {@code INVALID} if the function uses no key or the caller is such a function,
   * with {@code RETRIES_EXHAUSTED} after the last conflict, and with {@code UNAVAILABLE} if it has
   * not begun to commit within ten times {@code kringle.store.timeout}. Nothing was written, unless
   * the kind is {@code OUTCOME_UNKNOWN}; then everything or nothing was. In a {@linkplain
   * #guardedBy(long) guarded} view, every write carries the token.
   *
   * @param function runs on a handler thread, even in the view of {@link #onLoop}. It may block,
   *     and should have no other effects, because it may be called several times
   * @see <a href="https://doi.org/10.1145/319566.319567">Kung, Robinson: On optimistic methods for
   *     concurrency control (1981)</a>
   */
  default KringleFuture<Void> transact(Consumer<Transaction> function) {
    Objects.requireNonNull(function, "the function is null");
    return transactAndGet(
            tx -> {
              function.accept(tx);
              return true;
            })
        .onLoop()
        .thenAccept(ignored -> {});
  }

  /**
   * Runs a transaction like {@link #transact}, and returns the result of the run that was
   * committed.
   *
   * @param function must not return null
   */
  <T> KringleFuture<T> transactAndGet(Function<Transaction, T> function);

  /** Applies all writes if all conditions hold; see {@link #commit(Map, List, List)}. */
  default KringleFuture<CommitResult> commit(
      Map<String, WriteCondition> conditions, List<StoreWrite> writes) {
    return commit(conditions, writes, List.of());
  }

  /**
   * Checks conditions, reads keys and, if all conditions hold, applies writes, as one transaction.
   * The limits and failures are those of {@link #transact}.
   *
   * <pre>{@code
   * CommitResult result =
   *     node.store()
   *         .commit(
   *             Map.of("orders/7", WriteCondition.version(3)),
   *             List.of(StoreWrite.delete("orders/7"), StoreWrite.put("shipped/7", new byte[0])),
   *             List.of())
   *         .await();
   * }</pre>
   *
   * @param conditions by key; the keys need not be written
   * @param writes at most one for each key. The condition of a write is a condition of the whole
   *     transaction, except that a delete does not require a value
   * @param reads the keys whose entries the result includes. Without writes, this is a consistent
   *     read of several keys
   */
  KringleFuture<CommitResult> commit(
      Map<String, WriteCondition> conditions, List<StoreWrite> writes, List<String> reads);

  /**
   * Atomically adds to a counter, and returns its new value. The key's leader applies the addition,
   * so concurrent increments never conflict. An increment takes effect once, even if the node has
   * to resend it to a new leader.
   *
   * <p>A counter is a value that holds a 64-bit integer as decimal text; a key without a value
   * counts as 0. An increment creates a version, and keeps expiry and content type. It fails
   * without effect with {@code NOT_A_NUMBER} or {@code OVERFLOW}.
   *
   * @param delta the amount to add; may be negative
   */
  KringleFuture<Long> increment(String key, long delta);

  /**
   * Adds to a counter like {@link #increment(String, long)}, and makes a new counter expire. The
   * time to live applies only if the key has no value, as after its expiry, and is set in the same
   * atomic step. An existing counter keeps its expiry, or stays without one.
   *
   * @param timeToLive from 1 ms to 100 years
   */
  KringleFuture<Long> increment(String key, long delta, Duration timeToLive);

  /** Makes the current value expire after the given time; see {@link #setExpiry}. */
  default KringleFuture<WriteResult> expire(String key, Duration timeToLive) {
    return setExpiry(key, WriteCondition.NONE, Optional.of(timeToLive));
  }

  /** Removes the expiry of the current value; see {@link #setExpiry}. */
  default KringleFuture<WriteResult> persist(String key) {
    return setExpiry(key, WriteCondition.NONE, Optional.empty());
  }

  /**
   * Sets or removes the expiry of the current value, without sending the value. Like any write,
   * this creates a version: watches receive the same value again, near caches drop the entry, and a
   * write that expects the old version conflicts. {@link StoreEntry#timeToLive} reads the expiry.
   *
   * @param condition the precondition on the key. {@link WriteResult#written} is false if it does
   *     not hold, or if the key has no value
   * @param timeToLive from 1 ms to 100 years, counted from now; empty for no expiry
   */
  KringleFuture<WriteResult> setExpiry(
      String key, WriteCondition condition, Optional<Duration> timeToLive);

  /**
   * Returns a named map of objects, whose keys are stored under the prefix {@code name/}.
   *
   * @param name a valid key that does not contain {@code /} or start with {@code .}
   * @param type a type that the node's {@link KringleCodec} can convert, or {@code byte[]}
   * @throws IllegalArgumentException if the name is malformed
   */
  <V> KringleMap<V> map(String name, Class<V> type);

  /**
   * Returns a named map of a generic type, like {@link #map(String, Class)}.
   *
   * @throws IllegalArgumentException if the name is malformed
   */
  <V> KringleMap<V> map(String name, TypeToken<V> type);

  /**
   * Watches a key. The listener first receives the current entry and then the changes, even across
   * node failures. It always receives the latest state, but may miss intermediate states that
   * follow each other quickly. {@link StoreWatch#ended} reports an end that you did not ask for.
   *
   * @param listener is called sequentially for each change, and may block
   * @return a stage that completes when the watch is open; fails with {@code OVERLOADED} if this
   *     node already has more than 32 000 watches, and with {@code PERMISSION_DENIED} if its token
   *     does not permit it
   */
  KringleFuture<StoreWatch> watch(String key, Consumer<StoreChange> listener);

  /**
   * Watches all keys with a prefix, like {@link #watch(String, Consumer)}. Changes to different
   * keys arrive in no particular order.
   *
   * @param prefix the key prefix; empty for all keys except those below {@link Names#INTERNAL}
   */
  KringleFuture<StoreWatch> watchPrefix(String prefix, Consumer<StoreChange> listener);

  /**
   * Watches a key or a prefix, and delivers the changes in batches with backpressure. While the
   * listener processes a batch, changes are coalesced instead of queued: the next batch contains
   * the latest state of each changed key.
   *
   * @param keyOrPrefix a prefix if {@code isPrefix} is true, otherwise a key
   * @param listener receives a batch of changes. The next batch is delivered after the returned
   *     stage has completed
   */
  KringleFuture<StoreWatch> watch(
      String keyOrPrefix,
      boolean isPrefix,
      Function<List<StoreChange>, CompletionStage<?>> listener);

  /**
   * Returns a view of this store with a near cache. {@link #get} and {@link #getAll} are served
   * from this node's memory where possible; all other operations go to the ring.
   *
   * <p>Cached reads are not linearizable. A cached entry was current at some point within the last
   * {@link NearCacheOptions#maxStaleness}, and typically within one network delay. It is never
   * older than an entry previously read or written through the same cache.
   *
   * <p>The cache counts as one prefix watch until it is closed, so create it once and reuse it.
   */
  Cached nearCache(NearCacheOptions options);

  /** A view of the store with a near cache. After {@link #close}, its reads go to the ring. */
  interface Cached extends KringleStore, Registration {}

  /**
   * Writes a value if a condition holds.
   *
   * @param condition the precondition on the key; if it does not hold, nothing is written
   * @param timeToLive from 1 ms to 100 years; empty for no expiry
   */
  default KringleFuture<WriteResult> put(
      String key, byte[] value, WriteCondition condition, Optional<Duration> timeToLive) {
    return put(key, value, condition, timeToLive, Optional.empty());
  }

  /**
   * Writes a value with a content type if a condition holds. Readers receive the content type with
   * the value, and the HTTP gateway serves the value with that type. All other write methods store
   * the value without a content type.
   *
   * @param condition the precondition on the key; if it does not hold, nothing is written
   * @param timeToLive from 1 ms to 100 years; empty for no expiry
   * @param contentType 1 to 255 characters without control characters, such as {@code text/csv;
   *     charset=utf-8}; empty for none
   */
  KringleFuture<WriteResult> put(
      String key,
      byte[] value,
      WriteCondition condition,
      Optional<Duration> timeToLive,
      Optional<String> contentType);

  private static List<StoreWrite> puts(Map<String, byte[]> values) {
    return values.entrySet().stream()
        .map(each -> StoreWrite.put(each.getKey(), each.getValue()))
        .toList();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
