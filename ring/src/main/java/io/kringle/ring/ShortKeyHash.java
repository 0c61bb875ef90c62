package io.kringle.ring;

/**
 * Computes the SHA-1 (FIPS 180-4, section 6.1.3) of an input that fits into one block, as most keys
 * do. A {@link java.security.MessageDigest} allocates five times as much, and protocol code has no
 * place to keep one.
 */
final class ShortKeyHash {
  /** A block has 64 bytes, of which the padding and the length take at least nine. */
  static final int MAX_BYTES = 55;

  private static final int H0 = 0x67452301;
  private static final int H1 = 0xEFCDAB89;
  private static final int H2 = 0x98BADCFE;
  private static final int H3 = 0x10325476;
  private static final int H4 = 0xC3D2E1F0;

  private ShortKeyHash() {}

  static Id of(byte[] bytes) {
    int[] w = padded(bytes);
    int a = H0;
    int b = H1;
    int c = H2;
    int d = H3;
    int e = H4;
    for (int t = 0; t < 80; t++) {
      if (t >= 16) {
        w[t & 15] =
            Integer.rotateLeft(w[(t - 3) & 15] ^ w[(t - 8) & 15] ^ w[(t - 14) & 15] ^ w[t & 15], 1);
      }
      int next = Integer.rotateLeft(a, 5) + mix(t, b, c, d) + e + w[t & 15];
      e = d;
      d = c;
      c = Integer.rotateLeft(b, 30);
      b = a;
      a = next;
    }
    return Id.fromWords(join(H0 + a, H1 + b), join(H2 + c, H3 + d), H4 + e);
  }

  private static int[] padded(byte[] bytes) {
    int[] words = new int[16];
    for (int i = 0; i <= bytes.length; i++) {
      int next = i < bytes.length ? bytes[i] & 0xff : 0x80;
      words[i / 4] |= next << (24 - 8 * (i % 4));
    }
    words[15] = 8 * bytes.length;
    return words;
  }

  /** Returns the function of a round plus its constant. */
  private static int mix(int round, int b, int c, int d) {
    if (round < 40) {
      return round < 20 ? (b & c | ~b & d) + 0x5A827999 : (b ^ c ^ d) + 0x6ED9EBA1;
    }
    return round < 60 ? (b & c | b & d | c & d) + 0x8F1BBCDC : (b ^ c ^ d) + 0xCA62C1D6;
  }

  private static long join(int high, int low) {
    return (long) high << 32 | Integer.toUnsignedLong(low);
  }
}
