package io.kringle.replication.messages.stored;

import io.kringle.Retention;
import java.time.Duration;

/**
 * Translates between a {@link Retention} and the form in which it is stored and sent.
 *
 * <p>Version 0.6 stored 10 000 items and 64 MiB for a ledger whose limits nobody had chosen. That
 * pair therefore means 64 MiB and any number of items. It is also how the defaults are still
 * written, because a node of that version repeats a deletion until it reads them back. A retention
 * that really has both limits is stored with one byte more.
 */
public final class StoredRetention {
  private static final int UNSTATED_ITEMS = 10_000;
  private static final long UNSTATED_BYTES = 64L << 20;
  private static final Duration UNSTATED_AGE = Duration.ofDays(1);

  private StoredRetention() {}

  /** Returns the stored form of a retention. */
  public static Retention encode(Retention limits) {
    if (isDefault(limits)) {
      return with(limits, UNSTATED_ITEMS, UNSTATED_BYTES);
    }
    return isUnstated(limits) ? with(limits, UNSTATED_ITEMS, UNSTATED_BYTES + 1) : limits;
  }

  /** Returns the retention that a stored form stands for. */
  public static Retention decode(Retention stored) {
    if (isUnstated(stored)) {
      return with(stored, Retention.UNLIMITED_ITEMS, UNSTATED_BYTES);
    }
    return stored.items() == UNSTATED_ITEMS && stored.bytes() == UNSTATED_BYTES + 1
        ? with(stored, UNSTATED_ITEMS, UNSTATED_BYTES)
        : stored;
  }

  /** Whether a stored form limits the number of items. */
  public static boolean limitsItems(Retention stored) {
    return stored.items() < Retention.UNLIMITED_ITEMS && !isUnstated(stored);
  }

  /** Whether a stored form has the default limits, whatever its backlog. */
  static boolean hasDefaultLimits(Retention stored) {
    return isUnstated(stored) && stored.age().equals(UNSTATED_AGE);
  }

  private static boolean isDefault(Retention limits) {
    return limits.items() == Retention.UNLIMITED_ITEMS
        && limits.bytes() == UNSTATED_BYTES
        && limits.age().equals(UNSTATED_AGE);
  }

  private static boolean isUnstated(Retention stored) {
    return stored.items() == UNSTATED_ITEMS && stored.bytes() == UNSTATED_BYTES;
  }

  private static Retention with(Retention limits, int items, long bytes) {
    return new Retention(items, bytes, limits.age(), limits.backlogBytes(), limits.whenFull());
  }
}
