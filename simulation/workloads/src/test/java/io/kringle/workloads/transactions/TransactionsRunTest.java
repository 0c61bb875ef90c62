package io.kringle.workloads.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.FaultKind;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.SeedRuns;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.testkit.TestSize;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TransactionsRunTest {
  private static final Set<FaultKind> ALL = EnumSet.allOf(FaultKind.class);

  @Test
  @Tag("long")
  void transactionsAreStrictlySerializableUnderAllFaults() {
    int seeds = TestSize.of(4, 30);

    SeedRuns runs =
        SeedRuns.run(TransactionsDriver.WORKLOAD::run, RunConfig.of(1, ALL), seeds, 2, run -> {});

    assertThat(runs.violations()).isEmpty();
    assertThat(runs.measurements().count(ClientCall.OK)).isGreaterThan(100L * seeds);
    assertThat(
            List.of(Bank.TRANSFERS, Bank.AUDITS, ClientCall.UNKNOWN, TransactionsDriver.RECOVERED))
        .allSatisfy(figure -> assertThat(runs.measurements().count(figure)).isPositive());
  }

  @Test
  void aSeedIsReproducible() {
    RunConfig config =
        RunConfig.of(3, ALL).with(WorkloadOption.NODES, 3).with(WorkloadOption.SECONDS, 5);

    RunResult first = TransactionsDriver.WORKLOAD.run(config);
    RunResult second = TransactionsDriver.WORKLOAD.run(config);

    assertThat(first.violation()).isEmpty();
    assertThat(second.traceHash()).isEqualTo(first.traceHash());
    assertThat(second.history().lines(0)).isNotEmpty().isEqualTo(first.history().lines(0));
  }
}
