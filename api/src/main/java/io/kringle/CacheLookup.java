package io.kringle;

/**
 * The result of {@link KringleCache#lookUp}: a value, or the means to store one. Thread-safe.
 *
 * <pre>{@code
 * KringleCache<String> pages = node.caches().cache("pages", String.class);
 * if (pages.lookUp("index.html").await() instanceof CacheLookup.Miss<String> miss) {
 *   miss.fill(Files.readString(Path.of("index.html"))).await();
 * }
 * }</pre>
 *
 * @param <T> the type of the values
 */
public sealed interface CacheLookup<T> {

  /**
   * The key has a value.
   *
   * @param <T> the type of the values
   * @param value the cached value
   */
  record Hit<T>(T value) implements CacheLookup<T> {}

  /**
   * The key has no value. A miss keeps nobody waiting, and may be abandoned.
   *
   * @param <T> the type of the values
   */
  non-sealed interface Miss<T> extends CacheLookup<T> {

    /**
     * Stores a value that was computed after the miss, unless the key has a value, or has been
     * written or invalidated since. It is not stored either if the key's leader has changed, and
     * rarely after a write of another key.
     *
     * @return whether the value was stored. Fails like {@link KringleCache#put}
     */
    KringleFuture<Boolean> fill(T value);
  }
}
