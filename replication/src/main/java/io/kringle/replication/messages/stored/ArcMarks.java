package io.kringle.replication.messages.stored;

import io.kringle.replication.Epochs;
import io.kringle.ring.Added;
import io.kringle.ring.Message;
import io.kringle.spi.RestorePlan;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The facts that the kinds of data store about a whole key range (arc), beside its rows. Raft
 * carries them through splits, merges and snapshots. It asks only {@link #isClosed}, {@link
 * #recoveries}, {@link #epochs} and {@link #possibleLoss}, and changes them by {@link #mergedWith}
 * and {@link #recovered}.
 *
 * <p>The first two components are a watermark over the deleted keys whose deletion markers
 * (tombstones) have been purged. So no version is reused, and a retried write that may have been
 * applied to one is rejected.
 *
 * @param purgedIndex the highest log index that any of those keys remembered
 * @param purgedVersion the highest version that any of them had
 * @param restore the arc's restore from a backup, which skips versions too
 * @param reserved epochs that are in use beyond the arc's own: those of the latest range that was
 *     declared empty, in case it is lost again, and those of records merged from a backup
 * @param hasTransactions unused; formats 1 to 3 set it
 * @param versionBase exceeds every version from before the latest recovery; 0 without a recovery
 * @param possibleLoss the first generation after the latest recovery, until an operator dismisses
 *     that it may have lost writes; otherwise 0
 * @param indexes the secondary indexes that the arc keeps, or is removing
 */
public record ArcMarks(
    long purgedIndex,
    long purgedVersion,
    Optional<RestoreMark> restore,
    Epochs reserved,
    boolean hasTransactions,
    long versionBase,
    long possibleLoss,
    @Added List<ArcIndex> indexes)
    implements Message {
  /** The marks of a new arc. */
  public static final ArcMarks NONE = startingAt(Epochs.NONE);

  /** Tells an operator why an arc {@link #isClosed}. */
  public static final String WHY_CLOSED = "closed until the restore from a backup is finished";

  private static final int TICK_BITS = 21;

  /** Leaves room for the recoveries. */
  private static final int MAX_TICKS = Integer.MAX_VALUE - (1 << 24);

  public ArcMarks {
    indexes = List.copyOf(indexes);
  }

  /** Returns the marks with other indexes. */
  public ArcMarks with(List<ArcIndex> others) {
    return new ArcMarks(
        purgedIndex,
        purgedVersion,
        restore,
        reserved,
        hasTransactions,
        versionBase,
        possibleLoss,
        others);
  }

  /** Returns the marks of an empty arc whose versions and fencing tokens exceed these epochs. */
  public static ArcMarks startingAt(Epochs epochs) {
    long base = epochs.version();
    return new ArcMarks(0, base, Optional.empty(), epochs, false, base, 0, List.of());
  }

  /** Returns the marks after a tombstone is purged. */
  public ArcMarks raisedBy(long index, long version) {
    return new ArcMarks(
        Math.max(purgedIndex, index),
        Math.max(purgedVersion, version),
        restore,
        reserved,
        hasTransactions,
        versionBase,
        possibleLoss,
        indexes);
  }

  /**
   * Returns the marks after a recovery that starts a lineage at this generation. The lost writes
   * are unknown, so versions continue in the epoch after the highest that the arc knows of. That
   * includes an unfinished restore, because its last step may be among the lost writes. The indexes
   * are built again, since some records may be older than the marks.
   *
   * @param now where a restored arc continues {@linkplain RestorePlan#afterLoss instead}
   */
  public ArcMarks recovered(long generation, Instant now) {
    long known = Math.max(epochs(0).version(), restored().version());
    long base = RestorePlan.afterLoss(known, now).orElse(RestorePlan.nextEpoch(known));
    return new ArcMarks(
        purgedIndex,
        purgedVersion,
        restore,
        reserved,
        hasTransactions,
        base,
        generation,
        indexes.stream().map(ArcIndex::restarted).toList());
  }

  /** Returns the marks without a {@link #possibleLoss}. */
  public ArcMarks withLossDismissed() {
    return new ArcMarks(
        purgedIndex, purgedVersion, restore, reserved, hasTransactions, versionBase, 0, indexes);
  }

  /** Returns the marks after a record has got a version that may lie in a later epoch. */
  public ArcMarks reaching(long version) {
    if (version < RestorePlan.nextEpoch(epochs(0).version())) {
      return this;
    }
    Epochs reached = reserved.max(new Epochs(version, 0));
    return new ArcMarks(
        purgedIndex,
        purgedVersion,
        restore,
        reached,
        hasTransactions,
        versionBase,
        possibleLoss,
        indexes);
  }

  /** Returns the version that the next write of a key follows; {@code stored} is 0 if absent. */
  public long lastVersion(long stored) {
    long last = Math.max(stored == 0 ? purgedVersion : stored, versionBase);
    return restore.isPresent() && restore.get().isFinished()
        ? Math.max(last, restore.get().plan().versionBase())
        : last;
  }

  /** Whether the arc is closed to clients, because its restore is unfinished. */
  public boolean isClosed() {
    return restore.isPresent() && !restore.get().isFinished();
  }

  /** Returns the numbers with which the arc was restored; none without a restore. */
  public Epochs restored() {
    return restore
        .map(mark -> new Epochs(mark.plan().versionBase(), mark.plan().recoveries()))
        .orElse(Epochs.NONE);
  }

  /** Returns the start of the arc's numbers after its latest loss, if they follow the clock. */
  public long timedBase() {
    return RestorePlan.followsClock(versionBase) ? versionBase : 0;
  }

  /** Adds the recoveries that the arc has taken over with restored data to its own. */
  public int recoveries(int own) {
    return own + (restore.isPresent() ? restore.get().plan().recoveries() : 0);
  }

  /**
   * Returns the epoch of the arc's ledgers. Two restores of one backup have the same recoveries,
   * but give the same numbers to different items. So the epoch also follows the base of the
   * versions, which follows the clock, by one in two seconds.
   */
  public int ledgerEpoch(int ownRecoveries) {
    long base = Math.max(Math.max(restored().version(), reserved.version()), versionBase);
    long ticks = (base - RestorePlan.FIRST_TIMED_VERSION) >> TICK_BITS;
    return recoveries(ownRecoveries) + Math.clamp(ticks, 0, MAX_TICKS);
  }

  /** Returns the highest epochs that the arc has reached, or that another has reserved. */
  public Epochs epochs(int ownRecoveries) {
    return new Epochs(Math.max(0, lastVersion(0)), recoveries(ownRecoveries)).max(reserved);
  }

  /** Returns the marks after a step of a restore. A step out of turn has no effect. */
  public ArcMarks after(RestorePlan plan, RestoreMark.Step step) {
    Optional<RestoreMark> closed = restore.filter(mark -> mark.is(plan, false));
    Optional<RestoreMark> next =
        switch (step) {
          case CHECK, RESERVE, VERIFY -> restore;
          // A repeated restore is later, so its numbers are higher.
          case CLOSE ->
              restore.isEmpty()
                      || closed
                          .filter(mark -> mark.plan().versionBase() < plan.versionBase())
                          .isPresent()
                  ? Optional.of(new RestoreMark(plan, false))
                  : restore;
          case CANCEL -> closed.isPresent() ? Optional.empty() : restore;
          case FINISH -> closed.map(mark -> new RestoreMark(mark.plan(), true)).or(() -> restore);
        };
    Epochs planned = new Epochs(plan.versionBase(), plan.recoveries());
    return new ArcMarks(
        purgedIndex,
        purgedVersion,
        next,
        step == RestoreMark.Step.RESERVE ? reserved.max(planned) : reserved,
        hasTransactions,
        versionBase,
        possibleLoss,
        indexes);
  }

  /** Returns the marks of two merged arcs, with the restore of the one that is further on. */
  public ArcMarks mergedWith(ArcMarks other) {
    return new ArcMarks(
        Math.max(purgedIndex, other.purgedIndex),
        Math.max(purgedVersion, other.purgedVersion),
        Stream.concat(other.restore.stream(), restore.stream())
            .max(
                Comparator.comparing(RestoreMark::isFinished)
                    .thenComparingLong(mark -> mark.plan().versionBase())),
        reserved.max(other.reserved),
        hasTransactions || other.hasTransactions,
        Math.max(versionBase, other.versionBase),
        Math.max(possibleLoss, other.possibleLoss),
        ArcIndex.merged(indexes, other.indexes));
  }
}
