package io.kringle.replication.messages.stored;

import io.kringle.spi.RestorePlan;

/**
 * A marker that a key range (arc) is being restored from a backup, or has been restored. An arc is
 * closed to clients until its restore is finished.
 */
public record RestoreMark(RestorePlan plan, boolean isFinished) {
  /** Whether this marks the restore of a plan's backup, in that state. */
  public boolean is(RestorePlan other, boolean finished) {
    return plan.backup() == other.backup() && isFinished == finished;
  }

  /** A step of a restore, which is applied to one arc after another. */
  public enum Step {
    /** Verifies that the arc is empty or belongs to this restore, and changes nothing. */
    CHECK,
    /** Verifies the same, and closes the arc to clients. */
    CLOSE,
    /** Opens the arc again, because another one could not be closed. */
    CANCEL,
    /** Opens the arc after all rows are written. */
    FINISH,
    /** Remembers the plan's epochs, with which another range is declared empty. */
    RESERVE,
    /** Verifies that the written ledgers have no gaps, and changes nothing. */
    VERIFY
  }
}
