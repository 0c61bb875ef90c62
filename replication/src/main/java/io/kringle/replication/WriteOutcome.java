package io.kringle.replication;

/** The outcome of a committed write. */
public sealed interface WriteOutcome {

  /** The write took effect as {@code version}; {@code created} if there was no value before. */
  record Written(long version, boolean created) implements WriteOutcome {}

  /**
   * The precondition failed.
   *
   * @param version the record's version at that time; 0 if it was never written
   * @param present whether the record had a value
   */
  record Conflict(long version, boolean present) implements WriteOutcome {}
}
