package io.kringle.ring;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Computes SHA-1 hashes with one digest for each thread, because creating or cloning a digest
 * allocates 400 bytes. A digest keeps nothing between hashes, so protocols stay deterministic.
 */
final class Sha1 {
  private static final ThreadLocal<MessageDigest> DIGEST = ThreadLocal.withInitial(Sha1::create);

  private Sha1() {}

  static byte[] of(byte[] bytes) {
    return DIGEST.get().digest(bytes);
  }

  private static MessageDigest create() {
    try {
      return MessageDigest.getInstance("SHA-1");
    } catch (NoSuchAlgorithmException impossible) {
      throw new AssertionError("this JVM does not support SHA-1", impossible);
    }
  }
}
