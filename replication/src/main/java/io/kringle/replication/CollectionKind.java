package io.kringle.replication;

import io.kringle.common.Ranges;
import io.kringle.ring.Id;

/**
 * Identifies the feature, such as task queues, that a replicated sorted map (collection) belongs
 * to. The kind is the last byte of a collection's id, so collections of different kinds never share
 * an id, whatever their names. The id is part of every request, log entry and stored item, so all
 * of these identify their kind. The number also decides how the items are treated, so a node that
 * lacks the feature treats them alike.
 *
 * @param number 0 to 255; persisted, so a kind keeps its number for good. Kringle's own numbers are
 *     below 128
 */
public record CollectionKind(int number) {
  /** The number of possible kinds. */
  public static final int COUNT = 256;

  private static final int MASK = COUNT - 1;
  private static final int FIRST_URGENT = 3;
  private static final int LAST_URGENT = 5;
  private static final int FIRST_DISPOSABLE = 40;
  private static final int LAST_DISPOSABLE = 49;

  public CollectionKind {
    Ranges.within("the number that identifies a kind of replicated collection", number, 0, MASK);
  }

  /**
   * Whether changes are small and others wait for them, so that they pass a disk that is behind.
   * This holds for the numbers 3 to 5.
   */
  public boolean isUrgent() {
    return number >= FIRST_URGENT && number <= LAST_URGENT;
  }

  /**
   * Whether a ring can do without the items. Backups omit them unless asked, a restore removes
   * them, and they count against no token's share of space. This holds for the numbers 40 to 49.
   */
  public boolean isDisposable() {
    return number >= FIRST_DISPOSABLE && number <= LAST_DISPOSABLE;
  }

  public static CollectionKind of(Id collection) {
    return new CollectionKind(numberOf(collection));
  }

  /** Returns the number of a collection's kind. */
  public static int numberOf(Id collection) {
    return collection.low() & MASK;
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
