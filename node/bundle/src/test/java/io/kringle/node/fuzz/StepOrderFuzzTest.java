package io.kringle.node.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A client stops nobody by sending the valid requests of any protocol at the wrong time. {@code
 * -Dfuzz.seed} sets the seed. The timeout ends an endless loop.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class StepOrderFuzzTest {
  private static FuzzedRing start() {
    FuzzedRing ring = new FuzzedRing(new SplittableRandom(Long.getLong("fuzz.seed", 1)));
    ring.startVictim();
    assertThat(ring.completeSteps()).as("requests that are never replayed").isEmpty();
    return ring;
  }

  @Test
  void stepsOutOfOrderLeaveNothingBlocked() {
    FuzzedRing ring = start();

    ring.attackOutOfOrder();

    Oracle.checkRecovery(ring);
    assertThat(ring.failuresOf(new Workload("bystander"))).isEmpty();
    assertThat(ring.suspended()).isEmpty();
    ring.checkInvariants();
  }

  @Test
  void readerThatRepeatsItsRequestsStopsNoWrite() {
    FuzzedRing ring = start();

    ring.whileReaderRepeats(() -> Oracle.checkWritesPassReaders(ring));

    ring.checkInvariants();
  }
}
