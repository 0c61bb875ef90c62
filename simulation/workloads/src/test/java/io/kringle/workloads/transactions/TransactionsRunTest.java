package io.kringle.workloads.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.SeedRuns;
import io.kringle.testkit.TestSize;
import io.kringle.workloads.SeedSearch;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TransactionsRunTest {

  @Test
  @Tag("long")
  void transactionsAreStrictlySerializableUnderAllFaults() {
    int seeds = TestSize.of(4, 30);

    SeedRuns runs =
        SeedRuns.run(
            TransactionsDriver.WORKLOAD::run, SeedSearch.underAllFaults(1), seeds, 2, run -> {});

    assertThat(runs.violations()).isEmpty();
    assertThat(runs.measurements().count(ClientCall.OK)).isGreaterThan(100L * seeds);
    assertThat(
            List.of(Bank.TRANSFERS, Bank.AUDITS, ClientCall.UNKNOWN, TransactionsDriver.RECOVERED))
        .allSatisfy(figure -> assertThat(runs.measurements().count(figure)).isPositive());
  }

  @Test
  @Tag("long")
  void aSeedIsReproducible() {
    RunConfig config = SeedSearch.brief(3);

    RunResult first = TransactionsDriver.WORKLOAD.run(config);
    RunResult second = TransactionsDriver.WORKLOAD.run(config);

    assertThat(first.violation()).isEmpty();
    assertThat(second.traceHash()).isEqualTo(first.traceHash());
    assertThat(second.history().lines(0)).isNotEmpty().isEqualTo(first.history().lines(0));
  }
}
