package io.kringle.common;

import java.time.Duration;

/** The promise that all features with idempotency keys share. */
public final class Deduplication {
  /** A key is remembered for at least this time, however many other keys follow it. */
  public static final Duration MIN_WINDOW = Duration.ofMinutes(2);

  /** A restore takes longer than that, so the keys in a backup last this much longer. */
  public static final Duration RESTORE_EXTENSION = Duration.ofDays(1);

  private Deduplication() {}
}
