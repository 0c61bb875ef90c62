package io.kringle.replication.messages.stored;

import io.kringle.common.Bytes;
import io.kringle.ring.Added;
import io.kringle.ring.Id;
import java.util.List;

/**
 * One row that a Raft log entry stores or removes.
 *
 * @param value in its stored form, with the checksum; empty to remove the row
 * @param flags what a replica must know of the change, without reading the row before or after it
 * @param indexedUntil with {@link #INDEXED}, the row's {@link Stored#indexedUntil}
 * @param lostEntries the {@linkplain Stored#indexEntries entries} that the row no longer has
 */
public record RowChange(
    Id id, String key, Bytes value, int flags, long indexedUntil, @Added List<String> lostEntries) {
  /** The key enters the key index, or its entry there changes. */
  public static final int INDEXED = 1;

  /** The key leaves the key index. */
  public static final int UNINDEXED = 2;

  /** The record has a new version. */
  public static final int NEW_VERSION = 4;

  /** The record has an intent afterwards. */
  public static final int LOCKED = 8;

  /** The record has lost an intent. */
  public static final int UNLOCKED = 16;

  /** The row has entries in secondary indexes that the key index must learn. */
  public static final int NEW_ENTRIES = 32;

  public RowChange {
    lostEntries = List.copyOf(lostEntries);
  }

  /** Creates a change that removes no entry of a secondary index. */
  public RowChange(Id id, String key, Bytes value, int flags, long indexedUntil) {
    this(id, key, value, flags, indexedUntil, List.of());
  }

  /** Returns the flags of two successive changes of a row that share an entry. */
  public static int combine(int earlier, int later) {
    int replaced = (later & (INDEXED | UNINDEXED)) == 0 ? LOCKED : LOCKED | INDEXED | UNINDEXED;
    return earlier & ~replaced | later;
  }

  /** Whether any of these flags is set. */
  public boolean has(int wanted) {
    return (flags & wanted) != 0;
  }
}
