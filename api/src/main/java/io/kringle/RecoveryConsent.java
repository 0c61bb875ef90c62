package io.kringle;

/** Which losses the caller of {@link Kringle#recover} accepts. */
public enum RecoveryConsent {
  /** None: the arc is not recovered. The answer says what a recovery would do. */
  DRY_RUN,

  /** The writes that this replica has not received. */
  LOSE_WRITES,

  /** Also all records that a replica has not received because it was still being filled. */
  LOSE_RECORDS
}
