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

/** The exploration of the store as it is called from a shell. */
class SimStoreCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String arguments) {
    return Main.execute(
        new PrintWriter(out, true), new PrintWriter(err, true), arguments.split(" "));
  }

  @Test
  @Tag("long")
  void reportHasAllMetrics() throws JacksonException {
    assertThat(run("sim store --seeds 1..2 --nodes 3 --seconds 5 --json")).isEqualTo(Exit.DONE);
    JsonNode report = CommandJson.MAPPER.readTree(out.toString());
    List<String> names = new ArrayList<>();
    report.propertyNames().forEach(names::add);
    assertThat(names)
        .containsExactly(
            "runs",
            "violations",
            "operations",
            "ok",
            "conflict",
            "unavailable",
            "unknown",
            "cancelled",
            "lost_writes",
            "operations_majority_alive",
            "unavailable_share_majority_alive",
            "messages",
            "wall_s",
            "trace_hash",
            "first_failing_seed",
            "failed");
    assertThat(report.path("runs").asInt()).isEqualTo(2);
    assertThat(report.path("operations").asInt()).isGreaterThan(100);
    assertThat(report.path("first_failing_seed").isNull()).isTrue();
  }

  @Test
  @Tag("long")
  void logShowsOnlyEnabledFaults() {
    String command =
        "sim store --seeds 2..2 --nodes 3 --seconds 12 --fault-interval 1 --clients 2 --keys 1"
            + " --faults pause,slow-disk --log";
    assertThat(run(command)).isEqualTo(Exit.DONE);
    assertThat(out.toString().replaceAll(" +", " "))
        .contains(
            "fault injection begins", "pauses for", "runs 1 ", "violations 0 ", "lost_writes 0 ")
        .doesNotContain("is killed", "cut for");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--seeds 1 | --seeds must be two numbers such as 1..100, was 1",
        "--seeds 1..2 --log | --log requires a single seed",
        "--seeds 1..2 --nodes 0 | --nodes must be between 1 and 50, was 0",
        "--seeds 1..2 --clients 101 | --clients must be between 1 and 100, was 101",
        "--seeds 1..2 --keys 0 | --keys must be between 1 and 1000, was 0",
        "--seeds 1..2 --seconds 3601 | --seconds must be between 1 and 3600, was 3601",
        "--seeds 1..2 --faults fire | crash,disk-loss,join,leave,drain,pause,suspension,drift,loss",
      })
  void rejectsInvalidArguments(String arguments, String reason) {
    assertThat(run("sim store " + arguments)).isEqualTo(Exit.USAGE);
    assertThat(err.toString()).contains(reason);
  }
}
