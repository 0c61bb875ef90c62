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

  private final List<Batch> log = new ArrayList<>();
  private Tables flushed;
  private Tables latest;

  /** The index of the first unreadable batch, or {@link #WHOLE}. */
  private int damagedAt = WHOLE;

  private record Batch(List<Change> changes, long committedAt) {}

  LoggedTables(Tables tables) {
    flushed = tables.copy();
    latest = tables.copy();
  }

  /** Returns the tables with the whole log applied, ignoring damage. */
  Tables latest() {
    return latest;
  }

  void commit(List<Change> changes, long committedAt) {
    latest.commit(changes);
    log.add(new Batch(changes, committedAt));
    if (log.size() == MAX_LOG) {
      flush();
    }
  }

  private void flush() {
    log.forEach(batch -> flushed.commit(batch.changes()));
    log.clear();
    damagedAt = WHOLE;
  }

  /** Returns a copy without the last batches, at most those of the log. */
  Tables without(int batches) {
    return replayed(Math.max(0, log.size() - batches));
  }

  /** Returns the time of the batch before the last {@code batches}; 0 if it is not in the log. */
  long committedAt(int batches) {
    return batches < log.size() ? log.get(log.size() - batches - 1).committedAt() : 0;
  }

  int logSize() {
    return log.size();
  }

  /** Removes the last batches of the log. */
  void dropLast(int batches) {
    int kept = log.size() - batches;
    latest = replayed(kept);
    log.subList(kept, log.size()).clear();
    damagedAt = damagedAt < kept ? damagedAt : WHOLE;
  }

  private Tables replayed(int batches) {
    Tables tables = flushed.copy();
    log.subList(0, batches).forEach(batch -> tables.commit(batch.changes()));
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
