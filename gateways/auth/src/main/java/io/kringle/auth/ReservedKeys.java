package io.kringle.auth;

/**
 * Records that the ring keeps for itself among those of its users. Callers over HTTP never see
 * them.
 */
public final class ReservedKeys {
  /** How their keys begin. */
  public static final String PREFIX = ".kringle/";

  private ReservedKeys() {}

  /** Returns whether a key, or all keys with a prefix, are reserved. */
  public static boolean contain(String key) {
    return key.startsWith(PREFIX);
  }
}
