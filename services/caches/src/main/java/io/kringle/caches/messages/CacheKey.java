package io.kringle.caches.messages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.KringleCaches;
import io.kringle.Names;
import java.util.Optional;

/**
 * Names a cache entry. The constructor throws {@link IllegalArgumentException} for an invalid name.
 */
public record CacheKey(String cache, String key) {

  /** The number of item collections over which the keys are spread. It is persisted. */
  public static final int SHARDS = 256;

  public CacheKey {
    checkCache(cache);
    check("cache key", key, KringleCaches.MAX_KEY_BYTES);
  }

  /** Throws {@link IllegalArgumentException} unless the text is the name of a cache. */
  public static void checkCache(String name) {
    check("cache name", name, KringleCaches.MAX_NAME_BYTES);
    if (name.contains("/")) {
      throw new IllegalArgumentException(
          "the cache name " + Names.abbreviate(name) + " must not contain '/'");
    }
  }

  private static void check(String what, String text, int maxBytes) {
    Optional<String> violation =
        text.getBytes(UTF_8).length > maxBytes
            ? Optional.of("has more than " + maxBytes + " bytes of UTF-8")
            : Names.validate(text);
    if (violation.isPresent()) {
      throw new IllegalArgumentException(
          "the " + what + " " + Names.abbreviate(text) + " " + violation.get());
    }
  }

  @Override
  public String toString() {
    return "the key " + Names.abbreviate(key) + " of the cache " + Names.abbreviate(cache);
  }
}
