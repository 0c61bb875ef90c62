package io.kringle.storage.table;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage.Batch;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects puts and deletes, in order, for one write to storage. It holds no native memory, so it
 * may be dropped unused.
 */
public final class ChangeBatch implements Batch {
  /**
   * The minimum number of log entries for a range delete. Each range delete in a memtable slows
   * every later read of it, while single deletes only cost space.
   */
  private static final long RANGE_WORTHWHILE = 1_000;

  private final List<Change> changes = new ArrayList<>(2);
  private boolean taken;
  private boolean hasRows;
  private boolean requiresSync;
  private boolean isReplayable = true;

  /** Returns whether the batch only puts and removes single records and keys. */
  public boolean isReplayable() {
    return isReplayable;
  }

  /** Throws unless the batch only changes logs and metadata, which may overtake other changes. */
  public void checkMayOvertake() {
    if (hasRows) {
      throw new IllegalArgumentException("commitAhead cannot change records or keys; use commit");
    }
  }

  @Override
  public void requireSync() {
    requiresSync = true;
  }

  public boolean requiresSync() {
    return requiresSync;
  }

  public List<Change> take() {
    if (taken) {
      throw new IllegalStateException("the batch was already committed");
    }
    taken = true;
    return changes;
  }

  private void add(Change change) {
    if (taken) {
      throw new IllegalStateException("cannot change a committed batch");
    }
    boolean isRow = change.table() == Table.RECORDS || change.table() == Table.KEYS;
    hasRows |= isRow;
    isReplayable &= isRow && !(change instanceof Change.RemoveSpan);
    changes.add(change);
  }

  @Override
  public void putMeta(long arc, Bytes meta) {
    add(new Change.Put(Table.META, Keys.meta(arc), meta));
  }

  @Override
  public void removeMeta(long arc) {
    add(new Change.Remove(Table.META, Keys.meta(arc)));
  }

  @Override
  public void putLog(long arc, long index, Bytes entry) {
    add(new Change.Put(Table.LOG, Keys.log(arc, index), entry));
  }

  @Override
  public void removeLog(long arc, long first, long last) {
    if (last - first >= RANGE_WORTHWHILE) {
      add(new Change.RemoveSpan(Table.LOG, Keys.logs(arc, first, last)));
      return;
    }
    for (long index = first; index <= last; index++) {
      add(new Change.Remove(Table.LOG, Keys.log(arc, index)));
    }
  }

  @Override
  public void putRecord(Id id, String key, Bytes record) {
    add(new Change.Put(Table.RECORDS, Keys.record(id, key), record));
  }

  @Override
  public void removeRecord(Id id, String key) {
    add(new Change.Remove(Table.RECORDS, Keys.record(id, key)));
  }

  @Override
  public void removeRecords(Arc arc) {
    for (Span span : Keys.records(arc)) {
      if (!span.isEmpty()) {
        add(new Change.RemoveSpan(Table.RECORDS, span));
      }
    }
  }

  @Override
  public void putKey(String key, long expires) {
    add(new Change.Put(Table.KEYS, Keys.indexed(key), Keys.expiry(expires)));
  }

  @Override
  public void removeKey(String key) {
    add(new Change.Remove(Table.KEYS, Keys.indexed(key)));
  }
}
