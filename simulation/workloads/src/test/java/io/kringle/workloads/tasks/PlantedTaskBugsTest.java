package io.kringle.workloads.tasks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.ring.Codec;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.faults.FaultKind;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.WorkloadOption;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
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

  /** The results without a bug, by seed. One seed often finds several bugs. */
  private static final Map<Long, Optional<String>> WITHOUT_BUG = new ConcurrentHashMap<>();

  @ParameterizedTest
  @CsvSource({
    "HANDED_OUT_TOO_EARLY, 74",
    "OUTCOME_WITHOUT_TOKEN, 552",
    "ATTEMPTS_FORGOTTEN_IN_A_TAKEOVER, 2",
    "LINES_NOT_REBUILT, 5",
    "SCAN_STOPS_AT_THE_FIRST_FRESH_ONE, 13",
    "BUSY_WORKER_NOT_HEARD, 2",
    "TENANTS_IN_ONE_LINE, 7",
    "TIMERS_LATE, 18",
    "TASK_POLICY_IGNORED, 3",
    "QUEUE_POLICY_IGNORED, 20",
    "FINAL_FAILURE_RETRIED, 2",
    "RETRY_AFTER_IGNORED, 2",
    "UNKNOWN_ITEM_ENDS_A_SCAN, 2",
    "ATTEMPTS_COUNTED_IN_MEMORY, 2",
    "UNIQUE_KEY_FORGOTTEN, 1",
    "CANCELLED_IN_WORDS_ONLY, 2",
    "UNKNOWN_FIELDS_DROPPED, 2",
    "ANSWERS_KEPT_IN_MEMORY, 4",
    "TIME_WITHOUT_TASK, 284",
    "TIMES_COUNTED_IN_MEMORY, 69",
  })
  void simulationDetectsPlantedBug(PlantedTaskBug bug, long first) {
    Codec codec = new KryoCodec(Schemas.all());
    long seed = first;
    Optional<String> found = violation(seed, bug.filter(codec));
    while (found.isEmpty() && seed < MAX_SEEDS) {
      seed++;
      found = violation(seed, bug.filter(codec));
    }
    System.out.println(bug + " is found by seed " + seed + ": " + found.orElse("no"));
    assertThat(found).as("seed %d with it", seed).isPresent();
    assertThat(WITHOUT_BUG.computeIfAbsent(seed, same -> violation(same, WorldFilter.NONE)))
        .as("seed %d without it, which finds %s with it", seed, found)
        .isEmpty();
  }

  private static Optional<String> violation(long seed, WorldFilter filter) {
    return new TasksRun(
            RunConfig.of(seed, EnumSet.allOf(FaultKind.class))
                .with(WorkloadOption.CLIENT_NODES, 0)
                .with(filter))
        .run()
        .violation();
  }
}
