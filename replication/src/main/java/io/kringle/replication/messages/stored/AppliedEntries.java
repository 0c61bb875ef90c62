package io.kringle.replication.messages.stored;

import io.kringle.ring.Message;
import java.util.List;

/**
 * The last applied entry of each replica, stored at the latest before its rows. After a crash, the
 * rows may be ahead of {@link ArcMeta#applied}, and the entries up to here must not be replaced.
 */
public record AppliedEntries(List<Position> positions) implements Message {
  /** The metadata key of this record; no arc has this number. */
  public static final long META_KEY = -2;

  public AppliedEntries {
    positions = List.copyOf(positions);
  }

  /** An entry in the log of an arc. */
  public record Position(long arc, long index, long term) {}
}
