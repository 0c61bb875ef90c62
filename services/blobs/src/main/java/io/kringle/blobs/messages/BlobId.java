package io.kringle.blobs.messages;

import java.util.HexFormat;

/**
 * The id of a blob: the SHA-256 of its encoded {@link Manifest}.
 *
 * @param hex 64 lower-case hexadecimal digits
 */
public record BlobId(String hex) implements Comparable<BlobId> {
  /** The length of the binary form. */
  public static final int BYTES = 32;

  /** Validates the digits. */
  public BlobId {
    if (!isValid(hex)) {
      throw new IllegalArgumentException("a blob id must be 64 lower-case hexadecimal digits");
    }
  }

  /** Returns whether a text has the form of an id. */
  public static boolean isValid(String text) {
    if (text.length() != 2 * BYTES) {
      return false;
    }
    for (int i = 0; i < text.length(); i++) {
      char digit = text.charAt(i);
      if ((digit < '0' || digit > '9') && (digit < 'a' || digit > 'f')) {
        return false;
      }
    }
    return true;
  }

  /** Returns the id with the given binary form. */
  public static BlobId fromBytes(byte[] bytes) {
    return new BlobId(HexFormat.of().formatHex(bytes));
  }

  /** Returns the binary form. */
  public byte[] toBytes() {
    return HexFormat.of().parseHex(hex);
  }

  @Override
  public int compareTo(BlobId other) {
    return hex.compareTo(other.hex);
  }

  @Override
  public String toString() {
    return hex;
  }
}
