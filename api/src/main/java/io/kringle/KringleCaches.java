package io.kringle;

import java.util.List;

/**
 * Provides the caches that all nodes of a ring share. Thread-safe.
 *
 * <pre>{@code
 * KringleCache<String> pages = node.caches().cache("pages", String.class);
 * String page = pages.get("index.html", name -> Files.readString(Path.of(name))).await();
 * pages.invalidate("index.html").await();
 * }</pre>
 *
 * <p>All caches together have a budget on each member, {@code caches.budget}. At the budget, the
 * entries that were used least are evicted. No other data is ever evicted.
 */
public interface KringleCaches {

  /** The maximum length of the name of a cache, in bytes of UTF-8. */
  int MAX_NAME_BYTES = 128;

  /** The maximum length of a key, in bytes of UTF-8. */
  int MAX_KEY_BYTES = 800;

  /** The maximum size of a serialized value, in bytes. */
  int MAX_VALUE_BYTES = 900 * 1024;

  /** Returns a handle with the {@linkplain CacheOptions#DEFAULT default options}. */
  default <T> KringleCache<T> cache(String name, Class<T> type) {
    return cache(name, type, CacheOptions.DEFAULT);
  }

  /**
   * Returns a new handle of a cache, which need not be created or closed. Keep the handle, because
   * it holds the near cache and the statistics.
   *
   * @param name 1 to {@link #MAX_NAME_BYTES} bytes of UTF-8, without a slash
   * @throws IllegalArgumentException if the name is invalid
   */
  <T> KringleCache<T> cache(String name, Class<T> type, CacheOptions options);

  /** Like {@link #cache(String, Class, CacheOptions)}, for a generic type. */
  <T> KringleCache<T> cache(String name, TypeToken<T> type, CacheOptions options);

  /**
   * Describes the caches of the whole ring that have entries or were read recently, in the order of
   * their names. Fails if any part of the ring does not respond.
   *
   * @param prefix of the names; empty for all
   */
  KringleFuture<List<CacheStatus>> list(String prefix);
}
