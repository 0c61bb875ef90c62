package io.kringle.codec;

/** Limits on messages that encoder and decoder share, so that everything written can be read. */
final class WireLimits {
  /** The maximum string length, in bytes of UTF-8. */
  static final int MAX_STRING_BYTES = 1024 * 1024;

  /** The maximum nesting depth of records. */
  static final int MAX_DEPTH = 32;

  private WireLimits() {}
}
