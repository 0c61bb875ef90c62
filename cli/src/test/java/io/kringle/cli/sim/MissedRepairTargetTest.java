package io.kringle.cli.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.repair.RepairFault;
import io.kringle.sim.repair.RepairFigures;
import io.kringle.sim.repair.RepairPlan;
import io.kringle.sim.repair.RepairReport;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Tests the output of {@code sim repair} for a run that misses its target. */
class MissedRepairTargetTest {
  @Test
  void theReportHasTheViolationAndTheCommandThatRepeatsTheRun() {
    StringWriter out = new StringWriter();
    SimRepairCommand command = new SimRepairCommand();
    new CommandLine(command)
        .setOut(new PrintWriter(out, true))
        .parseArgs("--fault=split", "--json", "--seed", "3", "--latencies", "round-trips");
    RepairReport missed =
        new RepairReport(
            new RepairPlan(RepairFault.SPLIT, 1_000, 100, 3, Optional.empty()),
            new RepairFigures.Split(Optional.empty()),
            Optional.empty(),
            Optional.of("no agreement"),
            1,
            2,
            3);
    SimReport report = new SimReport();

    assertThat(command.describe(missed, report)).isFalse();

    assertThat(out.toString().lines())
        .containsExactly(
            "To repeat the run: ./kringle sim repair --fault split --seed 3 --latencies"
                + " round-trips");
    assertThat(report.lines()).anyMatch(line -> line.matches("violation +no agreement"));
    assertThat(report.json().path("agreed_after_s").isNull()).isTrue();
    assertThat(report.json().path("target_met").asBoolean()).isFalse();
  }
}
