package io.kringle.common;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * The idempotency key of a request. Whoever executes the request remembers its outcome under the
 * key for {@link Deduplication#MIN_WINDOW}, in the same change as its effect.
 *
 * @param high with {@code low}, a hash of the caller's key
 * @param fingerprint a hash of the request, which tells a retry from another use of the key
 */
public record RequestKey(long high, long low, long fingerprint) {
  /** The message for another request with the same key. */
  public static final String REUSED =
      "the idempotency key was already used for a different request; use a new key for each"
          + " request";

  /** Hashes a key, and the parts of its request. */
  public static RequestKey of(String key, String head, byte[] body) {
    try {
      MessageDigest sha = MessageDigest.getInstance("SHA-256");
      ByteBuffer hash = ByteBuffer.wrap(sha.digest(key.getBytes(StandardCharsets.UTF_8)));
      sha.update((head.length() + ":" + head).getBytes(StandardCharsets.UTF_8));
      return new RequestKey(
          hash.getLong(), hash.getLong(), ByteBuffer.wrap(sha.digest(body)).getLong());
    } catch (NoSuchAlgorithmException required) {
      throw new IllegalStateException(required);
    }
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
