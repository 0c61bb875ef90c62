package io.kringle.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.WorldFilter;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * Simulated rings in which some messages are not what they should be: no step of any node throws.
 */
public interface FuzzedRun {
  /** {@code -Dfuzz.seed=…} has other messages, and repeats a run that failed. */
  long SEED = Long.getLong("fuzz.seed", 1);

  int MAX_RUNS = 10_000;

  /** What puts wrong messages in the place of others. */
  interface Fuzz extends WorldFilter {
    /** How many it has put there. */
    long count();

    /** The last one, for a person. */
    String last();
  }

  /** Runs one; what was wrong with it. */
  Optional<String> wrong(long seed, WorldFilter filter);

  /**
   * Runs until so many messages were wrong; the nodes' invariants are looked at after each step.
   */
  default void fuzz(long messages, LongFunction<Fuzz> fuzzes) {
    long sent = 0;
    for (int i = 0; i < MAX_RUNS && sent < messages; i++) {
      long seed = SEED + i;
      Fuzz fuzz = fuzzes.apply(seed);
      assertThat(wrong(seed & Long.MAX_VALUE, fuzz).filter(what -> what.contains("a node threw")))
          .as("seed %d, after %d messages, the last %s", seed, fuzz.count(), fuzz.last())
          .isEmpty();
      sent += fuzz.count();
    }
    assertThat(sent).as("messages, seed %d", SEED).isGreaterThanOrEqualTo(messages);
  }
}
