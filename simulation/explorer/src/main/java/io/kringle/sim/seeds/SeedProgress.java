package io.kringle.sim.seeds;

import java.util.function.LongConsumer;

/** Is told, by several threads, how many seeds are over. */
@FunctionalInterface
public interface SeedProgress extends LongConsumer {
  /** A seed has just failed; the report may be an hour away. */
  default void failed(SeedOutcome outcome) {}
}
