package io.kringle;

/** The level of persistence that a write must reach before a replica acknowledges it. */
public enum Durability {
  /** Acknowledges a write once it is in memory. All records are lost when the process ends. */
  MEMORY,

  /**
   * Acknowledges a write once the operating system has it, and syncs it in the background. The
   * write survives {@code kill -9}, and a power failure of a minority of its replicas. If a
   * majority loses power, the writes of about the last second may be lost.
   */
  OS,

  /**
   * Acknowledges a write once it is synced to disk. The write survives a power failure of all
   * nodes. This is the default, and takes effect on a node with a data directory.
   */
  FSYNC
}
