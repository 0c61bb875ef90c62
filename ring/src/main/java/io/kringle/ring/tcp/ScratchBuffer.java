package io.kringle.ring.tcp;

/** A reusable array into which all connections of a transport copy frames for decoding. */
final class ScratchBuffer {
  private static final int FIRST_BYTES = 4 * 1024;

  private byte[] bytes = new byte[FIRST_BYTES];

  /** An array of at least {@code length} bytes, valid until the next call. */
  byte[] ofLength(int length) {
    if (bytes.length < length) {
      bytes = new byte[Math.max(length, 2 * bytes.length)];
    }
    return bytes;
  }
}
