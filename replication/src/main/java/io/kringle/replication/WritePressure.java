package io.kringle.replication;

/**
 * How far a storage is behind with its background work, such as flushes and compactions. An engine
 * reports this instead of blocking a commit, and replication slows the writers down.
 */
public enum WritePressure {
  /** The storage keeps up. */
  NONE,

  /**
   * The disk is slow, or has recently been far behind. No write waits, but the node avoids leading.
   * Replication derives this level; an engine does not report it.
   */
  SLOW,

  /**
   * The storage is behind. Leaders delay new data, but followers take what their leader has
   * accepted, so that urgent changes and bookkeeping do not wait behind it in the log.
   */
  HIGH,

  /**
   * The storage must not get more: the node accepts no change of records, from callers or leaders.
   */
  STALLED;

  public boolean isBelow(WritePressure other) {
    return compareTo(other) < 0;
  }
}
