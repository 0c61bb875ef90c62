package io.kringle.replication.backup;

import io.kringle.common.Failure;
import io.kringle.common.Ranges;
import io.kringle.replication.Epochs;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.replication.messages.stored.RestoreMark;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.ring.Added;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Schema;
import io.kringle.routing.SentOnce;
import io.kringle.spi.RestorePlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A request to a Raft leader during a backup, restore or recovery, or its reply. All are
 * idempotent.
 */
public sealed interface BackupMessage extends ClientMessage {

  /** A stored value under its storage key. */
  record Row(String key, Stored value) {
    public Id id() {
      return StorageKeys.of(key).id();
    }
  }

  /**
   * The content of a page. Backup files store it in its wire encoding.
   *
   * @param time the arc's time at the snapshot
   * @param wallClock the calendar time of the snapshot, in milliseconds since 1970
   * @param version the highest version that the arc has skipped, or that an omitted record had
   * @param recoveries the number of recoveries of the arc, including those that restores added
   * @param rows in storage order
   */
  record Content(long time, long wallClock, long version, int recoveries, List<Row> rows)
      implements Message {
    public Content {
      rows = List.copyOf(rows);
    }

    /** Returns a page of the same snapshot, with those of these rows that exist. */
    public Content with(List<Row> others) {
      return new Content(time, wallClock, version, recoveries, others).after(0);
    }

    /**
     * Returns what exists this many milliseconds after the snapshot. Of a record that is deleted or
     * has expired by then, only a fence or an alarm remains.
     */
    public Content after(long millis) {
      long now = time + millis;
      long highest = version;
      List<Row> existing = new ArrayList<>();
      for (Row row : rows) {
        if (row.value() instanceof StoredState stored) {
          StoredState state = stored.asOf(now, 0, ArcMarks.NONE);
          if (state.isIndexed() || state.isPinned()) {
            existing.add(new Row(row.key(), state));
          } else {
            highest = Math.max(highest, state.version());
          }
        } else {
          existing.add(row);
        }
      }
      return new Content(now, wallClock + millis, highest, recoveries, existing);
    }
  }

  /**
   * Requests a page of a snapshot.
   *
   * @param backup drawn at the start
   * @param at the first id of the section
   * @param end unused
   * @param after the last row that was read; without it, the reply is {@link
   *     CutMessage.CutRequired}
   */
  record ReadPage(
      long backup,
      Id at,
      Optional<Id> end,
      Optional<Bookmark> after,
      @Added boolean includesDisposable)
      implements BackupMessage, SentOnce {}

  /** A storage key in a snapshot, whose number the leader has drawn; empty before the first row. */
  record Bookmark(long snapshot, String key) {}

  /** A page of the section {@code range}; {@code next} is empty on its last page. */
  record PageReply(Arc range, Content content, Optional<Bookmark> next)
      implements BackupMessage, Reply {}

  /** The leader does not have the snapshot, so the section must start again. */
  record SnapshotLost() implements BackupMessage, Reply {}

  /** Applies a step to the arc of an id. */
  record TakeStep(Id at, RestorePlan plan, RestoreMark.Step step)
      implements BackupMessage, SentOnce {}

  /**
   * The step is committed for {@code range}; {@code isFinished} describes the restore there.
   *
   * @param isPartial whether only a part of the step is done, so that the request must be repeated
   */
  record StepTaken(Arc range, boolean isFinished, boolean isPartial)
      implements BackupMessage, Reply {}

  /**
   * Writes the leading rows that lie in the arc of {@code at}.
   *
   * @param time the time of the arc from which the rows were read
   * @param isMerge whether the rows are records for an arc that is open to clients
   */
  record WriteRows(Id at, RestorePlan plan, boolean isMerge, long time, List<Row> rows)
      implements BackupMessage, SentOnce {
    /** The maximum number of rows in one request. */
    public static final int MAX_ROWS = 512;

    public WriteRows {
      rows = List.copyOf(rows);
    }
  }

  /** This many leading rows are committed. */
  record RowsWritten(int count) implements BackupMessage, Reply {}

  /**
   * Asks the owner of a range's first id to create an empty arc; the reply is {@link StepTaken}.
   *
   * @param arc the number of the new arc, which also identifies a repeated request
   */
  record CreateEmpty(long arc, Arc range, Epochs epochs) implements BackupMessage {
    public CreateEmpty {
      Ranges.number("a version", epochs.version());
      Ranges.within(
          "the number of recoveries", epochs.recoveries(), 1, RecoveryFence.MAX_RECOVERIES);
    }
  }

  /**
   * Dismisses a possible loss in the arc of an id. It names the loss, so that a late copy of the
   * request cannot hide a later one.
   *
   * @param loss an {@link ArcMarks#possibleLoss}; 0 only asks for it
   */
  record DismissLoss(Id at, long loss) implements BackupMessage, SentOnce {}

  /**
   * Says that the arc of an id lacks entries that a former member had committed in a generation.
   * The arc resumes in a new lineage, unless it has left the lineage of that generation already.
   */
  record ReportLoss(Id at, long generation) implements BackupMessage, SentOnce {}

  /** The possible loss that {@code range} has after a dismissal or a report; 0: none. */
  record RemainingLoss(Arc range, long loss) implements BackupMessage, Reply {}

  /** Rejects a request without effect. */
  record Declined(Failure.Kind kind, String reason) implements BackupMessage, Reply {}

  /** Registers the type numbers of these messages. */
  static void register(Schema schema) {
    schema
        .addCarried(180, CreateEmpty.class)
        .addCarried(322, SetAsideReplica.class)
        .addCarried(324, Declined.class)
        .addCarried(328, DismissLoss.class)
        .addCarried(329, RemainingLoss.class)
        .add(330, Row.class)
        .add(331, Bookmark.class)
        .addCarried(332, Content.class)
        .addCarried(333, ReadPage.class)
        .addCarried(334, PageReply.class)
        .addCarried(335, SnapshotLost.class)
        .addCarried(336, TakeStep.class)
        .addCarried(337, StepTaken.class)
        .addCarried(338, WriteRows.class)
        .addCarried(339, RowsWritten.class)
        .addCarried(463, ReportLoss.class);
  }
}
