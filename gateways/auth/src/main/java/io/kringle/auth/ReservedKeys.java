package io.kringle.auth;

import io.kringle.Names;

/** Identifies the store keys that Kringle uses internally, and hides from remote clients. */
public final class ReservedKeys {
  public static final String PREFIX = Names.INTERNAL;

  private ReservedKeys() {}

  /** Returns whether a key, or all keys with a prefix, are reserved. */
  public static boolean contain(String key) {
    return key.startsWith(PREFIX);
  }
}
