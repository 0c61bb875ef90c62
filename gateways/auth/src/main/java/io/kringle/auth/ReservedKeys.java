package io.kringle.auth;

/** Identifies the keys of internal records, which front ends hide from their clients. */
public final class ReservedKeys {
  public static final String PREFIX = ".kringle/";

  private ReservedKeys() {}

  /** Returns whether a key, or all keys with a prefix, are reserved. */
  public static boolean contain(String key) {
    return key.startsWith(PREFIX);
  }
}
