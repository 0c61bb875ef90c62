package io.kringle.sim.explore;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What came of one seed. Times are virtual.
 *
 * @param seed which
 * @param nodes how many nodes the ring started with
 * @param violation what was not as it must be, in words; empty if all was well
 * @param agreement how long it took, after the faults had stopped, until there was one ring; zero
 *     if the run failed before
 * @param messages sent
 * @param lasted the whole run
 * @param traceHash a digest of every delivery in its order
 * @param log what was done to the ring, line by line
 */
public record ExploreOutcome(
    long seed,
    int nodes,
    Optional<String> violation,
    Duration agreement,
    long messages,
    Duration lasted,
    long traceHash,
    List<String> log) {

  /** Copies the story. */
  public ExploreOutcome {
    log = List.copyOf(log);
  }

  ExploreOutcome withoutStory() {
    return new ExploreOutcome(
        seed, nodes, violation, agreement, messages, lasted, traceHash, List.of());
  }
}
