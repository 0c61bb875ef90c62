package io.kringle.replication;

/** The fill level of a node's storage, which decides which writes the node still accepts. */
public enum SpaceLevel {
  /** All writes. */
  OK,

  /**
   * No new data from clients. Data that a leader has already accepted is still replicated, because
   * the deletes that free space follow it in the log.
   */
  LOW,

  /** No data at all: only deletes, elections and membership changes. */
  FULL
}
