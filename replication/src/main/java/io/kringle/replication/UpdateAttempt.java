package io.kringle.replication;

import io.kringle.common.Ranges;
import java.util.Optional;

/**
 * Describes a conditional write that is one attempt of a read-modify-write update.
 *
 * @param number 1 for the update's first attempt
 * @param moreFollow whether further updates of the key are waiting at the same node
 */
public record UpdateAttempt(int number, boolean moreFollow) {
  /** Checks the number. */
  public UpdateAttempt {
    Ranges.atLeast("the number of an attempt", 1, number);
  }

  /**
   * The outcome of an attempt.
   *
   * @param current after a conflict, the record as a linearizable read found it afterwards; empty
   *     if that read failed
   */
  public record Outcome(WriteOutcome write, Optional<Versioned> current) {}
}
