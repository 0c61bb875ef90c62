package io.kringle.storage.memory;

import io.kringle.storage.table.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Models the contents of a simulated disk: the last flushed tables, and a write-ahead log of later
 * batches. Damage to the log shows at the next start, unless a flush comes first.
 */
final class LoggedTables {
  /** The number of batches that triggers a flush. */
  static final int MAX_LOG = 256;

  private static final int WHOLE = Integer.MAX_VALUE;

  private final List<List<Change>> log = new ArrayList<>();
  private Tables flushed;
  private Tables latest;

  /** The index of the first unreadable batch, or {@link #WHOLE}. */
  private int damagedAt = WHOLE;

  LoggedTables(Tables tables) {
    flushed = tables.copy();
    latest = tables.copy();
  }

  /** Returns the tables with the whole log applied, ignoring damage. */
  Tables latest() {
    return latest;
  }

  void commit(List<Change> changes) {
    latest.commit(changes);
    log.add(changes);
    if (log.size() == MAX_LOG) {
      flush();
    }
  }

  private void flush() {
    log.forEach(flushed::commit);
    log.clear();
    damagedAt = WHOLE;
  }

  /** Returns a copy without the last batches, at most those of the log. */
  Tables without(int batches) {
    return replayed(Math.max(0, log.size() - batches));
  }

  private Tables replayed(int batches) {
    Tables tables = flushed.copy();
    log.subList(0, batches).forEach(tables::commit);
    return tables;
  }

  /** Flips one bit of a batch that is not the last, and returns whether there was one. */
  boolean rot(RandomGenerator random) {
    if (log.size() < 2) {
      return false;
    }
    damagedAt = Math.min(damagedAt, random.nextInt(log.size() - 1));
    return true;
  }

  boolean isDamaged() {
    return damagedAt != WHOLE;
  }

  /** Returns a copy that ends before the first unreadable batch. */
  Tables beforeDamage() {
    return replayed(Math.min(damagedAt, log.size()));
  }
}
