package io.kringle.workloads.tasks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.FaultKind;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Admission holds under faults, and each of its checks can fail. */
@Tag("long")
class AdmissionRunTest {
  private final AdmissionChecker log = new AdmissionChecker();

  private static AdmissionRun run(long seed, int declared) {
    return new AdmissionRun(seed, EnumSet.allOf(FaultKind.class), declared);
  }

  private static long trace(long seed) {
    AdmissionRun run = run(seed, AdmissionRun.CAPACITY);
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
    assertThat(run(1, AdmissionRun.CAPACITY + 1).violation().orElseThrow())
        .contains("exceeds its cpu capacity");
  }

  @Test
  void detectsRefusedCallThatWasHandled() {
    int call = log.called("a", "owner");
    log.struck("owner");
    log.ended(call, true);
    log.handled(call, "b");
    assertThat(log.verdict()).hasValue("call 0 was refused, and was handled by [b]");
  }

  @Test
  void aCallThatANodeHasHandledIsNotRefusedAfterItsRestart() {
    assertThat(run(7_001_853, AdmissionRun.CAPACITY).violation()).isEmpty();
  }

  @Test
  void detectsCallThatNeverCompletes() {
    log.called("a", "owner");
    assertThat(log.verdict())
        .hasValue("call 0 completed 0 times, but every call must complete exactly once");
  }

  @Test
  void detectsCallRetriedOnTooManyNodes() {
    log.asked(List.of(1L, 1L, 1L, 1L, 1L));
    assertThat(log.verdict()).isPresent();
  }
}
