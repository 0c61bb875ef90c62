package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.Exit;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** The exploration of services as it is called from a shell. */
class SimServicesCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String arguments) {
    return Main.execute(
        new PrintWriter(out, true), new PrintWriter(err, true), arguments.split(" "));
  }

  @Test
  @Tag("long")
  void reportHasAllMetrics() throws JacksonException {
    assertThat(
            run("sim services --seeds 1..2 --nodes 3 --seconds 5 --tasks 60 --faults drift --json"))
        .isEqualTo(Exit.DONE);
    JsonNode report = CommandJson.MAPPER.readTree(out.toString());
    List<String> names = new ArrayList<>();
    report.propertyNames().forEach(names::add);
    assertThat(names)
        .containsExactly(
            "runs",
            "violations",
            "added",
            "attempts",
            "overlapping",
            "done",
            "dead",
            "at_quota",
            "lost",
            "wall_s",
            "trace_hash",
            "first_failing_seed",
            "failed");
    assertThat(report.path("runs").asInt()).isEqualTo(2);
    assertThat(report.path("added").asInt()).isGreaterThan(50);
    assertThat(report.path("first_failing_seed").isNull()).isTrue();
  }

  @Test
  @Tag("long")
  void logShowsOnlyEnabledFaults() {
    String command =
        "sim services --seeds 3..3 --nodes 3 --tasks 20 --seconds 8 --fault-interval 1 --faults"
            + " pause --log";
    assertThat(run(command)).isEqualTo(Exit.DONE);
    assertThat(out.toString().replaceAll(" +", " "))
        .contains("fault injection begins", "pauses for", "runs 1 ", "violations 0 ", "lost 0 ")
        .doesNotContain("is killed", "cut for");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--seeds 1 | --seeds must be two numbers such as 1..100, was 1",
        "--seeds 1..2 --log | --log requires a single seed",
        "--seeds 1..2 --nodes 0 | --nodes must be between 1 and 50, was 0",
        "--seeds 1..2 --tasks 2001 | --tasks must be between 1 and 2000, was 2001",
        "--seeds 1..2 --faults fire | crash,disk-loss,join,leave,drain,pause,suspension,drift,loss",
      })
  void rejectsInvalidArguments(String arguments, String reason) {
    assertThat(run("sim services " + arguments)).isEqualTo(Exit.USAGE);
    assertThat(err.toString()).contains(reason);
  }
}
