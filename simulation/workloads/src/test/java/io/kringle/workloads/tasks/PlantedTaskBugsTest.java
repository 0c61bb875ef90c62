package io.kringle.workloads.tasks;

import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.ring.Codec;
import io.kringle.sim.Figure;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import io.kringle.sim.run.Run;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.workloads.SeedSearch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What explorations of services are worth: each of these bugs is found within a few seeds, and what
 * is found is not there without it. The search begins at a seed that has found it.
 */
@Tag("long")
class PlantedTaskBugsTest {

  /** The results without a bug. One seed often finds several bugs. */
  private static final Map<List<Object>, Optional<String>> WITHOUT_BUG = new ConcurrentHashMap<>();

  /** The cheapest runs that often show a bug, so that a search is short when the seeds change. */
  enum Conditions {
    NO_FAULTS,
    NEW_LEADERS,
    ISOLATED_LEADERS;

    Optional<String> violation(long seed, WorldFilter filter) {
      RunConfig config =
          SeedSearch.hectic(
                  seed,
                  this == NEW_LEADERS ? "crash,leave" : "",
                  3,
                  this == ISOLATED_LEADERS ? 18 : 12)
              .with(WorkloadOption.FAULT_INTERVAL, 2)
              .with(TasksDriver.TASKS, 100)
              .with(filter);
      Driver.Provider other =
          this == ISOLATED_LEADERS
              ? new Driver.Provider(Figure.MESSAGES, Isolations::new)
              : CallsDriver.PROVIDER;
      return Run.of(TasksDriver.PROVIDER, other).run(config).violation();
    }
  }

  /** Cuts off each member in turn, for long enough that the others replace it as a leader. */
  private record Isolations(RingContext context) implements Driver {
    @Override
    public void prepare() {
      context.faultBegins(context.config().duration());
      for (SimulatedMachine member : context.fleet().members()) {
        context.after(
            Duration.ofSeconds(2 + 6L * member.number()),
            () -> context.fleet().cutOff(member, Duration.ofSeconds(4)));
      }
    }

    @Override
    public Duration interval() {
      return Duration.ofMinutes(1);
    }

    @Override
    public void act(Application node) {}
  }

  @ParameterizedTest
  @CsvSource({
    "OUTCOME_WITHOUT_TOKEN, NO_FAULTS, 1",
    "ATTEMPTS_FORGOTTEN_IN_A_TAKEOVER, NEW_LEADERS, 1",
    "DEAD_TASK_DROPPED, NO_FAULTS, 1",
    "RESULT_DROPPED, NO_FAULTS, 1",
    "LINES_NOT_REBUILT, NEW_LEADERS, 1",
    "SCAN_STOPS_AT_THE_FIRST_FRESH_ONE, NEW_LEADERS, 3",
    "BUSY_WORKER_NOT_HEARD, NO_FAULTS, 2",
    "TENANTS_IN_ONE_LINE, NO_FAULTS, 2",
    "TIMERS_LATE, NO_FAULTS, 6",
    "TASK_POLICY_IGNORED, NO_FAULTS, 7",
    "QUEUE_POLICY_IGNORED, NO_FAULTS, 3",
    "FINAL_FAILURE_RETRIED, NO_FAULTS, 1",
    "RETRY_AFTER_IGNORED, NO_FAULTS, 2",
    "UNKNOWN_ITEM_ENDS_A_SCAN, NEW_LEADERS, 1",
    "ATTEMPTS_COUNTED_IN_MEMORY, NO_FAULTS, 1",
    "UNIQUE_KEY_FORGOTTEN, NO_FAULTS, 1",
    "CANCELLED_IN_WORDS_ONLY, NO_FAULTS, 1",
    "UNKNOWN_FIELDS_DROPPED, NEW_LEADERS, 1",
    "ANSWERS_KEPT_IN_MEMORY, NEW_LEADERS, 1",
    "TIME_WITHOUT_TASK, NO_FAULTS, 1",
    "TIMES_COUNTED_IN_MEMORY, NEW_LEADERS, 1",
    "HANDED_OUT_TOO_EARLY, ISOLATED_LEADERS, 2",
  })
  void simulationDetectsPlantedBug(PlantedTaskBug bug, Conditions conditions, long first) {
    Codec codec = new KryoCodec(Schemas.all());
    SeedSearch.assertFound(
        bug,
        first,
        seed -> conditions.violation(seed, bug.filter(codec)),
        seed ->
            WITHOUT_BUG.computeIfAbsent(
                List.of(conditions, seed), any -> conditions.violation(seed, WorldFilter.NONE)));
  }
}
