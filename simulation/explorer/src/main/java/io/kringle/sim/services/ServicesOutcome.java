package io.kringle.sim.services;

import io.kringle.sim.seeds.SeedOutcome;
import java.util.List;
import java.util.Optional;

/**
 * What came of one seed.
 *
 * @param seed which
 * @param violation what was not as it must be, in words; empty if all was well
 * @param counts what happened to tasks
 * @param traceHash a digest of every delivery in its order
 * @param log what was done to the ring, line by line
 */
public record ServicesOutcome(
    long seed, Optional<String> violation, ServicesCounts counts, long traceHash, List<String> log)
    implements SeedOutcome {

  /** Copies the story. */
  public ServicesOutcome {
    log = List.copyOf(log);
  }

  ServicesOutcome withoutStory() {
    return new ServicesOutcome(seed, violation, counts, traceHash, List.of());
  }
}
