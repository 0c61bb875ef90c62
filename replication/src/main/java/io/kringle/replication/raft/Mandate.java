package io.kringle.replication.raft;

/** The votes by which a Raft leader was elected. */
public enum Mandate {
  /** A majority with enough intact voters, so the leader has every committed entry. */
  REGULAR,
  /** Only a majority of the previous voters, for a {@link ChangeRollback}. */
  ROLLBACK,
  /** All voters, of which too few are intact. The leader has the best log that is left. */
  UNANIMOUS
}
