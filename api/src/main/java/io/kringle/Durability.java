package io.kringle;

/** The level of persistence that a write must reach before a replica acknowledges it. */
public enum Durability {
  /** Acknowledges a write once it is in memory. All records are lost when the process ends. */
  MEMORY,

  /**
   * Acknowledges a write once the operating system has it. The write survives {@code kill -9}, but
   * not a power failure.
   */
  OS,

  /** Acknowledges a write once it is synced to disk. The write survives a power failure. */
  FSYNC
}
