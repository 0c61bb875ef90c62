package io.kringle;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A cache that all nodes of a ring share. Thread-safe.
 *
 * <pre>{@code
 * CacheOptions options = CacheOptions.DEFAULT.withTtl(Duration.ofHours(1)).withMaxBytes(50 << 20);
 * KringleCache<String> pages = node.caches().cache("pages", String.class, options);
 * String page = pages.get("index.html", name -> Files.readString(Path.of(name))).await();
 * }</pre>
 *
 * <p>An entry may be evicted at any time. Otherwise a read sees every write and invalidation that
 * has completed on any node; only a {@linkplain CacheOptions#withNearCache near cache} relaxes
 * that. An entry that cannot be deserialized is removed, and counts as a miss.
 *
 * <p>A key has 1 to {@link KringleCaches#MAX_KEY_BYTES} bytes of UTF-8. Operations outlast the
 * election of a leader, and fail with {@code UNAVAILABLE} or {@code OUTCOME_UNKNOWN} after 5 s
 * without one; during a load, after 10 s. A value may also wait up to 5 s before it is sent, while
 * 4 MiB of this node's values are in flight.
 *
 * @param <T> the type of the values
 */
public interface KringleCache<T> {

  /** The time after which another caller takes over the load of a node that has died. */
  Duration TAKEOVER_DELAY = Duration.ofSeconds(5);

  /** The maximum number of times for which one call runs its loader. */
  int MAX_LOADS = 5;

  /**
   * Computes the value of a key that is not cached.
   *
   * @param <T> the type of the values
   */
  @FunctionalInterface
  interface Loader<T> {

    /** Returns the value, which must not be null. Runs as a handler, so it may block. */
    T load(String key) throws Exception;
  }

  /** Returns the name of the cache. */
  String name();

  /** Returns the cached value; empty on a miss, also while the value is being loaded. */
  KringleFuture<Optional<T>> get(String key);

  /**
   * Like {@link #get(String)}, for a caller that computes a missing value itself and cannot pass a
   * loader. Unlike {@link #put}, {@link CacheLookup.Miss#fill} never undoes an invalidation.
   */
  KringleFuture<CacheLookup<T>> lookUp(String key);

  /**
   * Returns the cached value, or loads and stores it. Of all callers in the ring that miss
   * together, one runs its loader, and the others wait for its value. This uses the leases of
   * memcache (Nishtala et al., NSDI 2013).
   *
   * <p>A value whose load began before an invalidation of its key is neither stored nor returned
   * after it; the loader runs again instead. It also runs again if the key's leader changes during
   * the load. A value for which the cache has no room is returned without being stored, so other
   * callers may load it again. If a loader fails or its node dies, the next caller runs its own. A
   * load that has begun is stored even if this call is cancelled, because others may wait for it.
   *
   * @return the value. Fails with {@code REFUSED} if this call's loader throws or returns null, and
   *     then has the exception as its cause; with a {@link ServiceException} itself if the loader
   *     throws one; {@code INVALID} if the load needs its own key, or the value cannot be
   *     serialized; {@code TIMEOUT} after {@link CacheOptions#loadTimeout}; {@code
   *     RETRIES_EXHAUSTED} if {@link #MAX_LOADS} loads were all invalidated
   */
  KringleFuture<T> get(String key, Loader<? extends T> loader);

  /**
   * Like {@link #get(String, Loader)}, for an asynchronous loader. A load that needs its own key
   * after the function has returned is not detected, and ends with its timeout.
   */
  KringleFuture<T> getAsync(
      String key, Function<String, ? extends CompletionStage<? extends T>> loader);

  /**
   * Stores a value, and invalidates a load in progress.
   *
   * @return fails with {@code TOO_LARGE}, without an effect, above {@link
   *     KringleCaches#MAX_VALUE_BYTES}, and with {@code OVERLOADED}, also without an effect, while
   *     the values that wait to be stored fill 5 % of the heap. Fails with {@code NO_SPACE} if
   *     evictions cannot make room for the value; the key is then invalidated
   */
  KringleFuture<Void> put(String key, T value);

  /** Like {@link #put}, unless the key has a value. Returns whether this value was stored. */
  KringleFuture<Boolean> putIfAbsent(String key, T value);

  /** Removes a value, and invalidates a load in progress. Returns whether it found a value. */
  KringleFuture<Boolean> invalidate(String key);

  /**
   * Invalidates all keys, one part of the ring after another. After a failure, some may remain.
   *
   * @return the number of removed entries, which is too low if a response was lost
   */
  KringleFuture<Long> clear();

  /** Returns the counts of the calls to this handle. */
  CacheStats stats();
}
