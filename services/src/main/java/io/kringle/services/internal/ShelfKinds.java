package io.kringle.services.internal;

import io.kringle.replication.Shelves;

/** The kinds of shelf of this module. The numbers are persisted and must not be reused. */
public final class ShelfKinds {
  /** The tasks and schedules of a queue. */
  public static final Shelves.Kind QUEUE = new Shelves.Kind(1);

  /** The remembered replies of one key. */
  public static final Shelves.Kind REPLIES = new Shelves.Kind(2);

  private ShelfKinds() {}
}
