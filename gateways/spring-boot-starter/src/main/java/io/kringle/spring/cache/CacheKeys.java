package io.kringle.spring.cache;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.KringleCaches;
import io.kringle.Names;
import io.kringle.common.Sha256;
import java.util.HexFormat;

/** Converts Spring's cache names and keys to those of Kringle, in the same way in every JVM. */
final class CacheKeys {
  private static final int LEGIBLE_CHARS = 48;

  private CacheKeys() {}

  /** Keeps a valid name. Any other keeps its start, for operators and for the scope of a token. */
  static String name(String cache) {
    if (fits(cache, KringleCaches.MAX_NAME_BYTES) && !cache.contains("/")) {
      return cache;
    }
    String start = cache.substring(0, Math.min(cache.length(), LEGIBLE_CHARS));
    return start.replaceAll("[^ -~]|/", "_") + hash(KeyText.of(cache));
  }

  /**
   * Keeps only a short string or integer legible. Any other key is replaced by its hash, because it
   * may contain a password, and keys appear in logs.
   *
   * @throws IllegalArgumentException if the key cannot be told from others
   */
  static String of(Object key) {
    String text = KeyText.of(key);
    boolean isSimple = key instanceof String || key instanceof Integer || key instanceof Long;
    return isSimple && fits(text, KringleCaches.MAX_KEY_BYTES) ? text : hash(text);
  }

  private static boolean fits(String text, int maxBytes) {
    return Names.isName(text) && text.getBytes(UTF_8).length <= maxBytes;
  }

  private static String hash(String text) {
    return "#" + HexFormat.of().formatHex(Sha256.newDigest().digest(text.getBytes(UTF_8)));
  }
}
