package io.kringle.sim.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.workload.RunConfig;
import io.kringle.testing.SimulatedRing;
import io.kringle.testing.StackFilter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class OperatorTerminalTest {
  private final RingContext context = RingContext.of(RunConfig.of(1, Set.of()), true, true);
  private final Fleet fleet = context.fleet();
  private final OperatorTerminal terminal = new OperatorTerminal(context, fleet);

  @BeforeEach
  void awaitNode() {
    fleet.found(SimulatedRing.builder(), StackFilter.NONE, new Fleet.Listener() {});
    terminal.await("a node", () -> !fleet.joined().isEmpty());
  }

  @Test
  void pollingEndsAsSoonAsNothingIsPending() {
    Queue<Optional<String>> pending =
        new ArrayDeque<>(
            List.of(
                Optional.of("a"), Optional.of("b"), Optional.empty(), Optional.of("not asked")));

    context.complete(node -> pending.remove());

    assertThat(pending).containsExactly(Optional.of("not asked"));
  }

  @Test
  void workThatStaysPendingEndsTheRunWithItsDescription() {
    long start = context.now();

    assertThatThrownBy(() -> context.complete(node -> Optional.of("a")))
        .isInstanceOf(RingContext.Abort.class)
        .hasMessageEndingWith("to recover: a");
    assertThat(Duration.ofNanos(context.now() - start))
        .isGreaterThanOrEqualTo(RingContext.OPERATOR_TIMEOUT);
  }

  @Test
  void aConditionThatNeverHoldsEndsTheRun() {
    assertThatThrownBy(() -> terminal.await("a miracle", () -> false))
        .isInstanceOf(RingContext.Abort.class)
        .hasMessageEndingWith("in vain for a miracle");
  }

  @Test
  void aViolationEndsAWait() {
    context.after(Duration.ofSeconds(1), () -> context.fail("a record is lost"));

    assertThatThrownBy(() -> context.sleep(Duration.ofMinutes(1)))
        .isInstanceOf(RingContext.Abort.class)
        .hasMessage("a record is lost");
  }
}
