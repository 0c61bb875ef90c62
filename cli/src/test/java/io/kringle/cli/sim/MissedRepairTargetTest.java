package io.kringle.cli.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Tests the output of {@code sim repair} for a run that misses its target. */
class MissedRepairTargetTest {
  @Test
  void aViolationFailsTheCommandAndPrintsHowToRepeatTheRun() {
    StringWriter out = new StringWriter();
    SimRepairCommand command = new SimRepairCommand();
    new CommandLine(command)
        .setOut(new PrintWriter(out, true))
        .parseArgs("--fault=split", "--json", "--seed", "3", "--latencies", "round-trips");

    assertThat(command.conclude(Optional.of("no agreement"))).isFalse();

    assertThat(out.toString().lines())
        .containsExactly(
            "To repeat the run: ./kringle sim repair --fault split --seed 3 --latencies"
                + " round-trips");
  }
}
