package io.kringle.workloads.transactions;

import io.kringle.sim.WorldFilter;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.workloads.SeedSearch;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the simulation finds each planted shortcut. A search starts at a seed that did. */
@Tag("long")
class PlantedShortcutsTest {

  /** One seed often finds several shortcuts. */
  private static final Map<List<Long>, Optional<String>> WITHOUT_SHORTCUT =
      new ConcurrentHashMap<>();

  @ParameterizedTest
  @CsvSource({
    "READ_PASSES_PENDING_INTENT, 1",
    "VALIDATION_IGNORES_INTENTS, 3",
    "PRIMARY_PREPARED_WITH_THE_OTHERS, 1",
    "PRIMARY_RESOLVED_FIRST, 1",
    "READ_ONLY_READS_ONCE, 2",
  })
  void simulationDetectsPlantedShortcut(PlantedShortcut shortcut, long first) {
    // A late prepare succeeds only if its list has not changed for seconds.
    int lists = shortcut == PlantedShortcut.PRIMARY_PREPARED_WITH_THE_OTHERS ? 40 : 3;
    SeedSearch.assertFound(
        shortcut,
        first,
        seed ->
            violation(seed, lists, shortcut.filter())
                .filter(text -> text.contains(shortcut.symptom)),
        seed ->
            WITHOUT_SHORTCUT.computeIfAbsent(
                List.of(seed, (long) lists), any -> violation(seed, lists, WorldFilter.NONE)));
  }

  /** Most callers run on client nodes, because only their requests can be changed. */
  private static Optional<String> violation(long seed, int lists, WorldFilter filter) {
    RunConfig config =
        RunConfig.of(seed, Set.of())
            .with(WorkloadOption.NODES, 3)
            .with(WorkloadOption.CLIENT_NODES, 12)
            .with(TransactionsDriver.CLIENTS, 20)
            .with(TransactionsDriver.LISTS, lists)
            .with(WorkloadOption.SECONDS, 12)
            .with(filter);
    return TransactionsDriver.WORKLOAD.run(config).violation();
  }
}
