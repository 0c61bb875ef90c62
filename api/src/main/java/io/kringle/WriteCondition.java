package io.kringle;

/** A precondition that a key must meet for a write to take effect. */
public sealed interface WriteCondition {
  /** The condition that always holds. */
  WriteCondition NONE = new Always();

  /** Requires that the key has no value, because it was deleted or never written. */
  WriteCondition ABSENT = new Absent();

  /** Requires that the key has a value. */
  WriteCondition PRESENT = new Present();

  /** Returns a condition that requires the given version; 0 for a key that was never written. */
  static WriteCondition version(long version) {
    return new AtVersion(version);
  }

  /** The type of {@link #NONE}. */
  record Always() implements WriteCondition {}

  /** The type of {@link #ABSENT}. */
  record Absent() implements WriteCondition {}

  /** The type of {@link #PRESENT}. */
  record Present() implements WriteCondition {}

  /**
   * Requires that the key has the expected version.
   *
   * @param version the expected version; at least 0
   */
  record AtVersion(long version) implements WriteCondition {}
}
