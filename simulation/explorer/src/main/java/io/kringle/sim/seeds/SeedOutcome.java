package io.kringle.sim.seeds;

import java.util.List;
import java.util.Optional;

/** What came of one seed. */
public interface SeedOutcome {
  /** Which one. */
  long seed();

  /** What was not as it must be, in words; empty if all was well. */
  Optional<String> violation();

  /** What was done to the ring, line by line. */
  List<String> log();
}
