package io.kringle.common;

import java.time.Duration;

/** The promise that all features with idempotency keys share. */
public final class Deduplication {
  /** A key is remembered for at least this time, however many other keys follow it. */
  public static final Duration MIN_WINDOW = Duration.ofMinutes(2);

  private Deduplication() {}
}
