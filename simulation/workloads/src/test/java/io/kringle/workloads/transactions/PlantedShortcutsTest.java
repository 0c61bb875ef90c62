package io.kringle.workloads.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.WorldFilter;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.WorkloadOption;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the simulation finds each planted shortcut. A search starts at a seed that did. */
@Tag("long")
class PlantedShortcutsTest {
  private static final int MAX_SEEDS = 30;

  @ParameterizedTest
  @CsvSource({
    "READ_PASSES_PENDING_INTENT, 3",
    "VALIDATION_IGNORES_INTENTS, 2",
    "PRIMARY_PREPARED_WITH_THE_OTHERS, 2",
    "PRIMARY_RESOLVED_FIRST, 2",
    "READ_ONLY_READS_ONCE, 1",
  })
  void simulationDetectsPlantedShortcut(PlantedShortcut shortcut, long first) {
    long seed = first - 1;
    Optional<String> found = Optional.empty();
    while (found.isEmpty() && seed < MAX_SEEDS) {
      found = violation(++seed, shortcut.filter()).filter(text -> text.contains(shortcut.symptom));
    }
    System.out.println(shortcut + " is found by seed " + seed + ": " + found.orElse("no"));
    assertThat(found).as("seed %d with the shortcut", seed).isPresent();
    assertThat(violation(seed, WorldFilter.NONE)).as("seed %d without it", seed).isEmpty();
  }

  /** Most callers run on client nodes, because only their requests can be changed. */
  private static Optional<String> violation(long seed, WorldFilter filter) {
    RunConfig config =
        RunConfig.of(seed, Set.of())
            .with(WorkloadOption.NODES, 3)
            .with(WorkloadOption.CLIENT_NODES, 8)
            .with(WorkloadOption.SECONDS, 20)
            .with(filter);
    return new TransactionsRun(config).run().violation();
  }
}
