package io.kringle.common;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * The idempotency key of a request. Whoever executes the request remembers its outcome under the
 * key for {@link Deduplication#MIN_WINDOW}, in the same change as its effect.
 *
 * @param high with {@code low}, a hash of the caller's key
 * @param fingerprint a hash of the request, which tells a retry from another use of the key
 */
public record RequestKey(long high, long low, long fingerprint) {
  /** The fingerprint of a request that has none, which matches any other. */
  public static final long UNCHECKED = 0;

  /** The message for another request with the same key. */
  public static final String REUSED =
      "the idempotency key was already used for a different request; use a new key for each"
          + " request";

  /** Hashes a key, and the parts of its request. */
  public static RequestKey of(String key, String head, byte[] body) {
    MessageDigest sha = Sha256.newDigest();
    ByteBuffer hash = ByteBuffer.wrap(sha.digest(key.getBytes(StandardCharsets.UTF_8)));
    sha.update((head.length() + ":" + head).getBytes(StandardCharsets.UTF_8));
    return new RequestKey(
        hash.getLong(), hash.getLong(), ByteBuffer.wrap(sha.digest(body)).getLong());
  }

  /** Returns the fingerprint of a message, call or command whose key is kept as text. */
  public static long fingerprintOf(byte[] payload) {
    return ByteBuffer.wrap(Sha256.newDigest().digest(payload)).getLong() | 1;
  }

  /** Returns whether two requests with one key are known to differ. */
  public static boolean differ(long first, long second) {
    return first != second && first != UNCHECKED && second != UNCHECKED;
  }

  /** Returns the key of one part of the request. */
  public RequestKey part(int index) {
    return new RequestKey(high, low + index, fingerprint);
  }

  /** Returns the hash of the key, as 32 hexadecimal digits. */
  public String name() {
    return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
  }
}
