package io.kringle.replication.backup;

import io.kringle.common.Ranges;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.ring.Added;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Schema;
import io.kringle.routing.SentOnce;
import java.util.List;
import java.util.Optional;

/**
 * A request or reply by which a backup takes snapshots of all key ranges as of one moment (a
 * <em>consistent cut</em>). See docs/internals/backup.md#one-moment.
 */
public sealed interface CutMessage extends ClientMessage {

  /** Tells a node of format 2 or 3, which first tries to copy each arc alone, to take a cut. */
  record CutRequired() implements CutMessage, Reply {}

  /** Asks the leader of a range to commit nothing for a moment, or for some seconds. */
  record Pause(Arc range, @Added boolean isLong) implements CutMessage, SentOnce {}

  /** The pause has begun. */
  record Paused(long token) implements CutMessage, Reply {}

  /** Takes a snapshot of a range, and ends its pause, which must have lasted until now. */
  record TakeSnapshot(long backup, Arc range, long token, boolean includesDisposable)
      implements CutMessage, SentOnce {}

  /** The node with this id holds the snapshot with this number. */
  record Held(Id holder, long snapshot) implements CutMessage, Reply {}

  /** Asks whether a snapshot has a committed intent of a transaction at its primary. */
  record ReadDecision(long snapshot, String primary, long transaction) implements CutMessage {
    public ReadDecision {
      FieldRanges.require(FieldRanges.validateKey(primary));
    }
  }

  /** The reply to {@link ReadDecision}. */
  record Decision(boolean isCommitted) implements CutMessage, Reply {}

  /** Renews the timeouts of a node's snapshots for a backup, or closes them soon. */
  record Renew(long backup, boolean isFinished) implements CutMessage {}

  /** The reply to {@link Renew}. */
  record Renewed() implements CutMessage, Reply {}

  /** The ids from {@code from} up to the next section; without a snapshot, they are missing. */
  record Section(Id from, Optional<Held> held) {}

  /**
   * The position of a backup in its cut. Clients hold it, so any node can continue.
   *
   * @param after the storage key of the last row that was read in the section
   * @param renewedAt the calendar time at which the snapshots were last renewed, in milliseconds
   */
  record Cursor(
      long backup,
      List<Section> sections,
      int position,
      Optional<String> after,
      long renewedAt,
      boolean includesDisposable)
      implements CutMessage {
    public Cursor {
      sections = List.copyOf(sections);
      Ranges.within("a position", position, 0, sections.size() - 1);
    }

    /** Returns the ids of a section. */
    public Arc range(int section) {
      return new Arc(
          sections.get(section).from(), sections.get((section + 1) % sections.size()).from());
    }

    /** Returns a cursor at another place of the same cut. */
    public Cursor at(int section, Optional<String> key, long renewal) {
      return new Cursor(backup, sections, section, key, renewal, includesDisposable);
    }
  }

  /** Registers the type numbers of these messages. */
  static void register(Schema schema) {
    schema
        .addCarried(515, CutRequired.class)
        .addCarried(516, Pause.class)
        .addCarried(517, Paused.class)
        .addCarried(518, TakeSnapshot.class)
        .addCarried(519, Held.class)
        .addCarried(520, ReadDecision.class)
        .addCarried(521, Decision.class)
        .addCarried(522, Renew.class)
        .addCarried(523, Renewed.class)
        .add(524, Section.class)
        .addCarried(525, Cursor.class);
  }
}
