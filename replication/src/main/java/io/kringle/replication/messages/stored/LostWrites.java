package io.kringle.replication.messages.stored;

import io.kringle.replication.Integrity;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.util.List;

/**
 * The stored form of what a node knows about the writes that its disk has lost.
 *
 * @param offset is added to the storage's sequence number
 * @param borders ordered by id; empty if all ids are intact
 */
public record LostWrites(long offset, List<Border> borders) implements Message {
  /** The metadata key of this table; no arc has this number. */
  public static final long META_KEY = -1;

  public LostWrites {
    borders = List.copyOf(borders);
  }

  /** The integrity of the ids from {@code from} to the next border. */
  public record Border(Id from, Integrity integrity) {}
}
