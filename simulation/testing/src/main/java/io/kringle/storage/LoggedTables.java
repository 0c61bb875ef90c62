package io.kringle.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The tables on a simulated disk, as a real engine has them there: those of the last flush, and a
 * write-ahead log of the batches since. Damage to the log matters when it is read, at the next
 * start, and not after a flush.
 */
final class LoggedTables {
  /** After so many batches they are flushed, and the log begins anew. */
  static final int MAX_LOG = 256;

  private static final int WHOLE = Integer.MAX_VALUE;

  private final List<List<Change>> log = new ArrayList<>();
  private Tables flushed;
  private Tables latest;

  /** The first batch of the log that cannot be read; {@link #WHOLE} if all can. */
  private int damagedAt = WHOLE;

  /** These tables, with an empty log. */
  LoggedTables(Tables tables) {
    flushed = tables.copy();
    latest = tables.copy();
  }

  /** The tables as they would be if all of the log could be read. */
  Tables latest() {
    return latest;
  }

  /** Makes the changes of a batch. */
  void commit(List<Change> changes) {
    latest.commit(changes);
    log.add(changes);
    if (log.size() == MAX_LOG) {
      flush();
    }
  }

  private void flush() {
    flushed = latest.copy();
    log.clear();
    damagedAt = WHOLE;
  }

  /** A copy without the last few batches; without all of the log, if that has no more. */
  Tables without(int batches) {
    return replayed(Math.max(0, log.size() - batches));
  }

  private Tables replayed(int batches) {
    Tables tables = flushed.copy();
    log.subList(0, batches).forEach(tables::commit);
    return tables;
  }

  /**
   * Flips one bit of a batch that has other batches after it.
   *
   * @return whether the log has so many
   */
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

  /** A copy without the first batch that cannot be read, and what came after it. */
  Tables beforeDamage() {
    return replayed(Math.min(damagedAt, log.size()));
  }
}
