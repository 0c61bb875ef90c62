package io.kringle.common;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Provides SHA-256 without a checked exception. */
public final class Sha256 {
  private Sha256() {}

  /** Returns a new digest, which is not thread-safe. */
  public static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every JDK has SHA-256", impossible);
    }
  }
}
