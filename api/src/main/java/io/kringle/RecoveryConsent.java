package io.kringle;

/** Specifies how much data loss a forced recovery ({@link Kringle#recover}) may cause. */
public enum RecoveryConsent {
  /**
   * Accepts no loss. The arc is not recovered, and the result describes what a recovery would do.
   */
  DRY_RUN,

  /** Accepts losing the writes that this replica has not received. */
  LOSE_WRITES,

  /** Also accepts losing the records that a replica lacks or cannot read, or all those of a gap. */
  LOSE_RECORDS
}
