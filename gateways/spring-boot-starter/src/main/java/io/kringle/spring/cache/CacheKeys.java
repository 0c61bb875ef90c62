package io.kringle.spring.cache;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.Names;
import io.kringle.common.Sha256;
import java.net.URLEncoder;
import java.util.HexFormat;

/**
 * Converts the keys of a Spring cache to keys of the replicated store, in the same way in every
 * JVM.
 */
final class CacheKeys {
  private final String prefix;

  CacheKeys(String cache) {
    // No map has a name that starts with a dot. Without the encoding, clearing the cache "a" would
    // also clear the cache "a/b".
    prefix = ".cache/" + URLEncoder.encode(cache, UTF_8) + "/";
  }

  String prefix() {
    return prefix;
  }

  /**
   * Returns the key in the store. Only a short string or integer stays legible. Any other key is
   * replaced by its hash, because it may contain a password, and keys appear in lists and logs.
   *
   * @throws IllegalArgumentException if the key cannot be told from others
   */
  String of(Object key) {
    String text = KeyText.of(key);
    boolean isSimple = key instanceof String || key instanceof Integer || key instanceof Long;
    return isSimple && Names.isName(prefix + text) ? prefix + text : prefix + "#" + sha256(text);
  }

  private static String sha256(String text) {
    return HexFormat.of().formatHex(Sha256.newDigest().digest(text.getBytes(UTF_8)));
  }
}
