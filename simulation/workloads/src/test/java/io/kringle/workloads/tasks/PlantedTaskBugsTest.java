package io.kringle.workloads.tasks;

import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.ring.Codec;
import io.kringle.sim.FaultKind;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.workloads.SeedSearch;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What explorations of services are worth: each of these bugs is found within 2 000 seeds, and what
 * is found is not there without it. The search begins at a seed that has found it.
 */
@Tag("long")
class PlantedTaskBugsTest {

  /** The results without a bug. One seed often finds several bugs. */
  private static final Map<RunConfig, Optional<String>> WITHOUT_BUG = new ConcurrentHashMap<>();

  /** The cheapest runs that often show a bug, so that a search is short when the seeds change. */
  enum Conditions {
    NO_FAULTS,
    NEW_LEADERS,
    LOST_WRITES;

    RunConfig config(long seed) {
      RunConfig config =
          switch (this) {
            case NO_FAULTS -> small(seed, Set.of());
            case NEW_LEADERS ->
                small(seed, FaultKind.parse("crash,leave")).with(WorkloadOption.FAULT_INTERVAL, 4);
            case LOST_WRITES -> SeedSearch.hectic(seed, "crash,slow-disk,partition", 3, 15);
          };
      return config.with(WorkloadOption.CLIENT_NODES, 0);
    }

    private static RunConfig small(long seed, Set<FaultKind> faults) {
      return RunConfig.of(seed, faults)
          .with(WorkloadOption.NODES, 3)
          .with(WorkloadOption.SECONDS, 12)
          .with(TasksDriver.TASKS, 100);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "OUTCOME_WITHOUT_TOKEN, NO_FAULTS, 1",
    "ATTEMPTS_FORGOTTEN_IN_A_TAKEOVER, NEW_LEADERS, 1",
    "LINES_NOT_REBUILT, NEW_LEADERS, 1",
    "SCAN_STOPS_AT_THE_FIRST_FRESH_ONE, NEW_LEADERS, 1",
    "BUSY_WORKER_NOT_HEARD, NO_FAULTS, 1",
    "TENANTS_IN_ONE_LINE, NO_FAULTS, 1",
    "TIMERS_LATE, NO_FAULTS, 1",
    "TASK_POLICY_IGNORED, NO_FAULTS, 1",
    "QUEUE_POLICY_IGNORED, NO_FAULTS, 1",
    "FINAL_FAILURE_RETRIED, NO_FAULTS, 1",
    "RETRY_AFTER_IGNORED, NO_FAULTS, 1",
    "UNKNOWN_ITEM_ENDS_A_SCAN, NEW_LEADERS, 1",
    "ATTEMPTS_COUNTED_IN_MEMORY, NO_FAULTS, 1",
    "UNIQUE_KEY_FORGOTTEN, NO_FAULTS, 1",
    "CANCELLED_IN_WORDS_ONLY, NO_FAULTS, 1",
    "UNKNOWN_FIELDS_DROPPED, NO_FAULTS, 1",
    "ANSWERS_KEPT_IN_MEMORY, NEW_LEADERS, 1",
    "TIME_WITHOUT_TASK, NO_FAULTS, 1",
    "TIMES_COUNTED_IN_MEMORY, NEW_LEADERS, 1",
    "HANDED_OUT_TOO_EARLY, LOST_WRITES, 1",
  })
  void simulationDetectsPlantedBug(PlantedTaskBug bug, Conditions conditions, long first) {
    Codec codec = new KryoCodec(Schemas.all());
    SeedSearch.assertFound(
        bug,
        first,
        seed -> violation(conditions.config(seed).with(bug.filter(codec))),
        seed ->
            WITHOUT_BUG.computeIfAbsent(conditions.config(seed), PlantedTaskBugsTest::violation));
  }

  private static Optional<String> violation(RunConfig config) {
    return TasksDriver.WITH_CALLS.run(config).violation();
  }
}
