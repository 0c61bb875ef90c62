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

/** The exploration of topics as it is called from a shell. */
class SimTopicsCommandTest {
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
            run(
                "sim topics --seeds 1..2 --nodes 3 --seconds 5 --messages 100 --faults pause"
                    + " --json"))
        .isEqualTo(Exit.DONE);
    JsonNode report = CommandJson.MAPPER.readTree(out.toString());
    List<String> names = new ArrayList<>();
    report.propertyNames().forEach(names::add);
    assertThat(names)
        .containsExactly(
            "runs",
            "violations",
            "published",
            "delivered",
            "lost",
            "duplicated",
            "reordered",
            "beyond_retention",
            "anycasts",
            "handled_twice",
            "ended_by_gap",
            "no_acceptor",
            "group_handled",
            "group_handled_again",
            "group_dead_letters",
            "group_missed",
            "overtaken",
            "filtered",
            "rewinds",
            "at_quota",
            "delivery_ms_p50",
            "delivery_ms_p99",
            "tree_depth_max",
            "fanout_max",
            "wall_s",
            "trace_hash",
            "first_failing_seed",
            "failed");
    assertThat(report.path("runs").asInt()).isEqualTo(2);
    assertThat(report.path("published").asInt()).isGreaterThan(50);
    assertThat(report.path("first_failing_seed").isNull()).isTrue();
  }

  @Test
  @Tag("long")
  void logShowsOnlyEnabledFaults() {
    String command =
        "sim topics --seeds 3..3 --nodes 3 --subscribers 2 --topics 1 --messages 50 --faults pause"
            + " --seconds 8 --fault-interval 1 --log";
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
        "--seeds 1..2 --subscribers 1001 | --subscribers must be between 1 and 1000, was 1001",
        "--seeds 1..2 --topics 0 | --topics must be between 1 and 100, was 0",
        "--seeds 1..2 --messages 5001 | --messages must be between 1 and 5000, was 5001",
        "--seeds 1..2 --faults fire | crash,disk-loss,join,leave,drain,pause,suspension,drift,loss",
      })
  void rejectsInvalidArguments(String arguments, String reason) {
    assertThat(run("sim topics " + arguments)).isEqualTo(Exit.USAGE);
    assertThat(err.toString()).contains(reason);
  }
}
