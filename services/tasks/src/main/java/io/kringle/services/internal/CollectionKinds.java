package io.kringle.services.internal;

import io.kringle.replication.ItemCollections;

/** The kinds of collection of this module. The numbers are persisted and must not be reused. */
public final class CollectionKinds {
  /** The tasks and schedules of a queue. */
  public static final ItemCollections.Kind QUEUE = new ItemCollections.Kind(1);

  /** The remembered replies of one key. */
  public static final ItemCollections.Kind REPLIES = new ItemCollections.Kind(2);

  private CollectionKinds() {}
}
