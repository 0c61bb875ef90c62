package io.kringle.workloads.tasks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.run.Run;
import io.kringle.sim.workload.RunResult;
import io.kringle.workloads.SeedSearch;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Admission holds under faults, and each of its checks can fail. */
@Tag("long")
class AdmissionDriverTest {
  private final AdmissionChecker log = new AdmissionChecker();

  private static RunResult run(long seed, int declared) {
    return Run.of(AdmissionDriver.declaring(declared)).run(SeedSearch.hectic(seed, "all", 5, 8));
  }

  private static long trace(long seed) {
    RunResult run = run(seed, AdmissionDriver.CAPACITY);
    assertThat(run.violation()).as("seed %d", seed).isEmpty();
    return run.traceHash();
  }

  @Test
  void sameSeedReproducesRun() {
    long first = trace(1);
    assertThat(trace(1)).isEqualTo(first).isNotEqualTo(trace(2));
  }

  @Test
  void detectsNodeThatExceedsItsCapacity() {
    assertThat(run(1, AdmissionDriver.CAPACITY + 1).violation().orElseThrow())
        .contains("exceeds its cpu capacity");
  }

  @Test
  void detectsRefusedCallThatWasHandled() {
    int call = log.called("a", "owner", false, false);
    log.struck("owner");
    log.refused(call);
    log.handled(call, "b");
    assertThat(log.verdict()).hasValue("call 0 was refused, and was handled by [b]");
  }

  @Test
  void aCallThatANodeHasHandledIsNotRefusedAfterItsRestart() {
    assertThat(run(7_001_853, AdmissionDriver.CAPACITY).violation()).isEmpty();
  }

  @Test
  void detectsCallRetriedOnTooManyNodes() {
    log.asked(List.of(1L, 1L, 1L, 1L, 1L));
    assertThat(log.verdict()).isPresent();
  }
}
