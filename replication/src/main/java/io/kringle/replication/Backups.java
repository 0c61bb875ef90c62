package io.kringle.replication;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.ring.Arc;
import io.kringle.spi.BackupService;
import io.kringle.spi.RestorePlan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The internal, callback-based API that backs up and restores all data of a ring. {@link
 * BackupService} specifies the methods, and docs/internals/backup.md the design.
 *
 * <p>Call it within a step of the node. Each callback runs exactly once, in a later step.
 */
public interface Backups {
  /** Reads the next page of a backup, in which the {@code skipped} ranges are missing. */
  void read(
      Optional<String> cursor,
      boolean includesDisposable,
      List<Arc> skipped,
      Consumer<Result<BackupService.Page>> done);

  /** Closes all arcs for a restore, and reports whether pages remain to be written. */
  void begin(RestorePlan plan, Consumer<Result<Boolean>> done);

  /**
   * Writes a page, and reports the number of records that it has written.
   *
   * @param prefix selects the records to merge into a ring in use; empty for a full restore
   */
  void write(
      RestorePlan plan, Optional<String> prefix, Bytes content, Consumer<Result<Integer>> done);

  /** Opens all arcs after a restore. */
  void finish(RestorePlan plan, Consumer<Result<Boolean>> done);

  /**
   * Declares a range empty that has no replica; fails with {@code REFUSED} if it has one after all.
   *
   * @param others the replicas of all reachable nodes
   */
  void declareEmpty(Arc range, List<ArcStatus> others, Consumer<Result<Arc>> done);

  /** Dismisses the possible loss of every arc that was recovered; reports whether any had one. */
  void dismissLoss(Consumer<Result<Boolean>> done);

  /** A replica that was set aside; {@code hasGaps} if it lacks some of its records. */
  record SetAside(Arc range, boolean hasGaps) {}

  /** Returns the replicas that this node has set aside, by number. */
  Map<Long, SetAside> setAside();

  /** Reads the next page of a replica that this node has set aside. */
  void readSetAside(
      long number, Optional<String> cursor, Consumer<Result<BackupService.Page>> done);

  /** Deletes a replica that this node has set aside. */
  void discardSetAside(long number, Consumer<Result<Void>> done);
}
