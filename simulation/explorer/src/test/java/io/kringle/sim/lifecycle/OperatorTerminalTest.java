package io.kringle.sim.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.sim.workload.RunConfig;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class OperatorTerminalTest {
  private final LifecycleContext context =
      new LifecycleContext(RunConfig.of(1, Set.of()).newContext());
  private final Fleet fleet = new Fleet(context, false, false, Map.of(), node -> {});
  private final OperatorTerminal terminal = new OperatorTerminal(context, fleet);

  @BeforeEach
  void awaitNode() {
    terminal.await("a node", () -> !fleet.joined().isEmpty());
  }

  @Test
  void pollingEndsAsSoonAsNothingIsPending() {
    Queue<List<String>> pending =
        new ArrayDeque<>(List.of(List.of("a", "b"), List.of("b"), List.of(), List.of("not asked")));

    terminal.complete("all data", node -> pending.remove());

    assertThat(pending).containsExactly(List.of("not asked"));
  }

  @Test
  void workThatStaysPendingEndsTheRunWithItsDescription() {
    long start = context.now();

    assertThatThrownBy(() -> terminal.complete("all data", node -> List.of("a", "b")))
        .isInstanceOf(OperatorTerminal.Abort.class)
        .hasMessageEndingWith("in vain for all data: a; b");
    assertThat(Duration.ofNanos(context.now() - start)).isGreaterThan(OperatorTerminal.PATIENCE);
  }

  @Test
  void aConditionThatNeverHoldsEndsTheRun() {
    assertThatThrownBy(() -> terminal.await("a miracle", () -> false))
        .isInstanceOf(OperatorTerminal.Abort.class)
        .hasMessageEndingWith("in vain for a miracle");
  }

  @Test
  void aViolationEndsAWait() {
    context.after(Duration.ofSeconds(1), () -> context.fail("a record is lost"));

    assertThatThrownBy(() -> terminal.sleep(Duration.ofMinutes(1)))
        .isInstanceOf(OperatorTerminal.Abort.class)
        .hasMessage("a record is lost");
  }
}
