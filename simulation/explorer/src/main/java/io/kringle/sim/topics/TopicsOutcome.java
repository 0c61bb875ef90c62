package io.kringle.sim.topics;

import io.kringle.sim.seeds.SeedOutcome;
import java.util.List;
import java.util.Optional;

/**
 * What came of one seed.
 *
 * @param seed which
 * @param violation what was not as it must be, in words; empty if all was well
 * @param counts what happened to messages
 * @param delays from publishing to each delivery
 * @param deepest how many nodes were above another in a tree, at the most
 * @param maxChildren of a node in one tree
 * @param traceHash a digest of every delivery in its order
 * @param log what was done to the ring, line by line
 */
public record TopicsOutcome(
    long seed,
    Optional<String> violation,
    TopicsCounts counts,
    Delays delays,
    int deepest,
    int maxChildren,
    long traceHash,
    List<String> log)
    implements SeedOutcome {

  /** Copies the story. */
  public TopicsOutcome {
    log = List.copyOf(log);
  }

  TopicsOutcome withoutStory() {
    return new TopicsOutcome(
        seed, violation, counts, delays, deepest, maxChildren, traceHash, List.of());
  }
}
