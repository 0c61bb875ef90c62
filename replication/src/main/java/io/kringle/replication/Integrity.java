package io.kringle.replication;

/**
 * Tells whether a replica still has everything that it has promised: its votes, and the entries
 * that it has acknowledged. The constants are ordered from best to worst.
 */
public enum Integrity {
  /** Nothing is missing. */
  INTACT,
  /** The latest writes may be missing, after a power failure or because the disk is an old copy. */
  TRUNCATED,
  /** The writes after a corrupt part of the storage are missing. */
  DAMAGED,
  /** The group has continued without entries that this replica has committed, or may have. */
  DIVERGED
}
