package io.kringle.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.FaultKind;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.testkit.TestSize;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;

/** Searches for a seed with which a simulation finds a planted bug. */
public final class SeedSearch {

  /** {@code -Dplanted.seeds=N} sets another limit. */
  private static final int MAX_SEEDS = 100;

  private SeedSearch() {}

  /**
   * Asserts that some seed has a violation with the bug, and none without it. Prints that seed,
   * which should be the first of the next search.
   *
   * @param with returns the violation of a run with the bug, if the bug explains it
   */
  public static void assertFound(
      Object bug,
      long first,
      LongFunction<Optional<String>> with,
      LongFunction<Optional<String>> without) {
    int seeds = Integer.getInteger("planted.seeds", MAX_SEEDS);
    for (long seed = first; seed < first + seeds; seed++) {
      Optional<String> found = with.apply(seed);
      if (found.isPresent()) {
        System.out.println(bug + " is found by seed " + seed + ": " + found.get());
        assertThat(without.apply(seed)).as("seed %d without %s", seed, bug).isEmpty();
        return;
      }
    }
    throw new AssertionError("%s is not found by %d seeds from %d on".formatted(bug, seeds, first));
  }

  /** Returns a short run of a small ring, in which these faults follow each other closely. */
  public static RunConfig hectic(long seed, String faults, int nodes, int seconds) {
    return RunConfig.of(seed, faults.isEmpty() ? Set.of() : FaultKind.parse(faults))
        .with(WorkloadOption.NODES, nodes)
        .with(WorkloadOption.CLIENT_NODES, 0)
        .with(WorkloadOption.SECONDS, seconds)
        .with(WorkloadOption.FAULT_INTERVAL, 3);
  }

  /** Returns a run under all kinds of faults. Only large tests can afford calm or long ones. */
  public static RunConfig underAllFaults(long seed) {
    RunConfig usual = RunConfig.of(seed, FaultKind.parse("all"));
    return TestSize.of(0, 1) == 1
        ? usual
        : usual
            .with(WorkloadOption.NODES, 5)
            .with(WorkloadOption.SECONDS, 20)
            .with(WorkloadOption.FAULT_INTERVAL, 4);
  }

  /** Returns the shortest run that still meets a few faults of any kinds. */
  public static RunConfig brief(long seed) {
    return hectic(seed, "all", 3, 6);
  }
}
