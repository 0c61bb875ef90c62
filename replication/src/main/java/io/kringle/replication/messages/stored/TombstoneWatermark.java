package io.kringle.replication.messages.stored;

import io.kringle.replication.Epochs;
import io.kringle.ring.Message;
import java.util.Optional;

/**
 * The highest version and log index among the deleted keys whose deletion markers (tombstones) have
 * been purged. So no version is reused, and a retried write that may have been applied to one is
 * rejected.
 *
 * @param index the highest log index that any of them remembered
 * @param version the highest version that any of them had
 * @param restore the arc's restore from a backup, which skips versions too. It is kept here because
 *     splits, merges and snapshots all pass the watermark on
 * @param reserved the epochs of the latest range that was declared empty, in case it is lost again
 * @param hasTransactions whether a transaction has ever tried to prepare a record of the arc, or a
 *     write has had an attachment; backups then need a cut
 */
public record TombstoneWatermark(
    long index,
    long version,
    Optional<RestoreMark> restore,
    Epochs reserved,
    boolean hasTransactions)
    implements Message {
  /** The watermark before any collection. */
  public static final TombstoneWatermark NONE =
      new TombstoneWatermark(0, 0, Optional.empty(), Epochs.NONE, false);

  public TombstoneWatermark raisedBy(Entry.Tombstone tombstone) {
    return new TombstoneWatermark(
        Math.max(index, tombstone.index()),
        Math.max(version, tombstone.version()),
        restore,
        reserved,
        hasTransactions);
  }

  public TombstoneWatermark withTransactions() {
    return new TombstoneWatermark(index, version, restore, reserved, true);
  }

  /** Returns the version that the next write of a key follows; {@code stored} is 0 if absent. */
  public long lastVersion(long stored) {
    long last = stored == 0 ? version : stored;
    return restore.isPresent() && restore.get().isFinished()
        ? Math.max(last, restore.get().plan().versionBase())
        : last;
  }

  /** Whether the arc is closed to clients, because its restore is unfinished. */
  public boolean isRestoring() {
    return restore.isPresent() && !restore.get().isFinished();
  }

  /** Returns the recoveries that the arc has taken over with restored data. */
  public int inheritedRecoveries() {
    return restore.isPresent() ? restore.get().plan().recoveries() : 0;
  }

  /** Returns the watermark after a step of a restore. A step out of turn has no effect. */
  public TombstoneWatermark after(Entry.MarkRestore entry) {
    Optional<RestoreMark> closed = Optional.of(new RestoreMark(entry.plan(), false));
    Optional<RestoreMark> next =
        switch (entry.step()) {
          case CHECK, RESERVE, VERIFY -> restore;
          case CLOSE -> restore.or(() -> closed);
          case CANCEL -> restore.equals(closed) ? Optional.empty() : restore;
          case FINISH ->
              restore.equals(closed) ? Optional.of(new RestoreMark(entry.plan(), true)) : restore;
        };
    Epochs planned = new Epochs(entry.plan().versionBase(), entry.plan().recoveries());
    return new TombstoneWatermark(
        index,
        version,
        next,
        entry.step() == RestoreMark.Step.RESERVE ? reserved.max(planned) : reserved,
        hasTransactions);
  }

  /** Returns the watermark of two merged arcs, with the restore of the one that is further on. */
  public TombstoneWatermark mergedWith(TombstoneWatermark other) {
    return new TombstoneWatermark(
        Math.max(index, other.index),
        Math.max(version, other.version),
        restore.filter(RestoreMark::isFinished).or(() -> other.restore).or(() -> restore),
        reserved.max(other.reserved),
        hasTransactions || other.hasTransactions);
  }
}
