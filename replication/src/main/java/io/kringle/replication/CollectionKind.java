package io.kringle.replication;

import io.kringle.ring.Id;

/**
 * A namespace of replicated collections, such as task queues. The kind is the last byte of a
 * collection's id, so collections of different kinds never share an id, whatever their names. The
 * id is part of every request, log entry and stored item, so all of these identify their kind.
 *
 * @param number 0 to 255; persisted, so a kind keeps its number for good. Kringle's own numbers are
 *     below 128
 */
public record CollectionKind(int number) {
  /** The partitions of task queues. */
  public static final CollectionKind TASKS = new CollectionKind(1);

  /** The stored responses of deduplicated service calls, one collection per key. */
  public static final CollectionKind CALLS = new CollectionKind(2);

  /** The shards of the lease table. */
  public static final CollectionKind LEASES = new CollectionKind(3);

  /** Sagas, one collection per name. */
  public static final CollectionKind SAGAS = new CollectionKind(10);

  /** The partitions of the queues that run the actions of sagas. */
  public static final CollectionKind SAGA_TASKS = new CollectionKind(11);

  /** The names of topics and their consumers. */
  public static final CollectionKind TOPIC_INDEX = new CollectionKind(20);

  /** The shards of the catalog of blobs. */
  public static final CollectionKind BLOBS = new CollectionKind(30);

  /** The shards of all caches. */
  public static final CollectionKind CACHES = new CollectionKind(40);

  private static final int MASK = 0xff;

  public CollectionKind {
    if (number < 0 || number > MASK) {
      throw new IllegalArgumentException(
          "the number that identifies a kind of replicated collection must be between 0 and 255,"
              + " was "
              + number);
    }
  }

  public static CollectionKind of(Id collection) {
    return new CollectionKind(collection.low() & MASK);
  }

  /**
   * Returns the id of the collection of this kind with the given name. It differs from {@link
   * Id#ofKey} of the name in the last byte only, so in practice both have the same owner.
   */
  public Id collection(String name) {
    return collection(Id.ofKey(name));
  }

  /** Returns the id of this kind that differs from the given id in the last byte only. */
  public Id collection(Id id) {
    return Id.fromWords(id.high(), id.middle(), (id.low() & ~MASK) | number);
  }
}
