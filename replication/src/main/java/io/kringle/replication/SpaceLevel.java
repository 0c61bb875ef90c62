package io.kringle.replication;

/** The level of free space in a storage, which decides the writes that it accepts. */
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
