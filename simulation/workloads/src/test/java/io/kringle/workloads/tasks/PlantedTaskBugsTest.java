package io.kringle.workloads.tasks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.ring.Codec;
import io.kringle.sim.FaultKind;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.WorkloadOption;
import java.util.EnumSet;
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
  private static final int MAX_SEEDS = 2_000;

  /** The results without a bug. One seed often finds several bugs. */
  private static final Map<RunConfig, Optional<String>> WITHOUT_BUG = new ConcurrentHashMap<>();

  /** The cheapest runs that often show a bug, so that a search is short when the seeds change. */
  enum Conditions {
    NO_FAULTS,
    NEW_LEADERS,
    ANY_FAULTS;

    RunConfig config(long seed) {
      RunConfig config =
          switch (this) {
            case NO_FAULTS -> small(seed, Set.of());
            case NEW_LEADERS ->
                small(seed, FaultKind.parse("crash,leave")).with(WorkloadOption.FAULT_INTERVAL, 4);
            case ANY_FAULTS -> RunConfig.of(seed, EnumSet.allOf(FaultKind.class));
          };
      return config.with(WorkloadOption.CLIENT_NODES, 0);
    }

    private static RunConfig small(long seed, Set<FaultKind> faults) {
      return RunConfig.of(seed, faults)
          .with(WorkloadOption.NODES, 3)
          .with(WorkloadOption.SECONDS, 12)
          .with(TasksRun.TASKS, 100);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "OUTCOME_WITHOUT_TOKEN, NO_FAULTS, 1",
    "ATTEMPTS_FORGOTTEN_IN_A_TAKEOVER, NEW_LEADERS, 1",
    "LINES_NOT_REBUILT, NEW_LEADERS, 1",
    "SCAN_STOPS_AT_THE_FIRST_FRESH_ONE, NEW_LEADERS, 8",
    "BUSY_WORKER_NOT_HEARD, NO_FAULTS, 1",
    "TENANTS_IN_ONE_LINE, NO_FAULTS, 1",
    "TIMERS_LATE, NO_FAULTS, 4",
    "TASK_POLICY_IGNORED, NO_FAULTS, 1",
    "QUEUE_POLICY_IGNORED, ANY_FAULTS, 20",
    "FINAL_FAILURE_RETRIED, NO_FAULTS, 1",
    "RETRY_AFTER_IGNORED, NO_FAULTS, 2",
    "UNKNOWN_ITEM_ENDS_A_SCAN, NEW_LEADERS, 1",
    "ATTEMPTS_COUNTED_IN_MEMORY, NO_FAULTS, 1",
    "UNIQUE_KEY_FORGOTTEN, NO_FAULTS, 1",
    "CANCELLED_IN_WORDS_ONLY, NO_FAULTS, 3",
    "UNKNOWN_FIELDS_DROPPED, NO_FAULTS, 10",
    "ANSWERS_KEPT_IN_MEMORY, NEW_LEADERS, 2",
    "TIME_WITHOUT_TASK, NO_FAULTS, 1",
    "TIMES_COUNTED_IN_MEMORY, NEW_LEADERS, 1",
    "HANDED_OUT_TOO_EARLY, ANY_FAULTS, 84",
  })
  void simulationDetectsPlantedBug(PlantedTaskBug bug, Conditions conditions, long first) {
    Codec codec = new KryoCodec(Schemas.all());
    long seed = first;
    Optional<String> found = violation(conditions.config(seed).with(bug.filter(codec)));
    while (found.isEmpty() && seed < MAX_SEEDS) {
      seed++;
      found = violation(conditions.config(seed).with(bug.filter(codec)));
    }
    System.out.println(bug + " is found by seed " + seed + ": " + found.orElse("no"));

    assertThat(found).as("seed %d with it", seed).isPresent();
    assertThat(WITHOUT_BUG.computeIfAbsent(conditions.config(seed), PlantedTaskBugsTest::violation))
        .as("seed %d without it, which finds %s with it", seed, found)
        .isEmpty();
  }

  private static Optional<String> violation(RunConfig config) {
    return new TasksRun(config).run().violation();
  }
}
