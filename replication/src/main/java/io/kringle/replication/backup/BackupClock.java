package io.kringle.replication.backup;

import io.kringle.ring.World;

/**
 * Measures the age of a backup. No monotonic clock spans a backup and its merge, so this uses the
 * time of day. A wrong age changes which expiring records are merged, but removes none from a ring.
 */
public final class BackupClock {
  private BackupClock() {}

  /** Returns the time to store in a page. */
  public static long now(World world) {
    return Math.max(0, world.wallClock());
  }

  /** Returns the milliseconds since a page was read. */
  public static long ageOf(BackupMessage.Content page, World world) {
    return Math.max(0, now(world) - page.wallClock());
  }
}
