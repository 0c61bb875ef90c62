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

/** The simulation of topics on large rings as it is called from a shell. */
class SimTreesCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String arguments) {
    return Main.execute(
        new PrintWriter(out, true), new PrintWriter(err, true), arguments.split(" "));
  }

  private JsonNode json(String arguments) throws JacksonException {
    out.getBuffer().setLength(0);
    assertThat(run(arguments)).as(err.toString()).isEqualTo(Exit.DONE);
    return CommandJson.MAPPER.readTree(out.toString());
  }

  @Test
  @Tag("long")
  void reportHasAllMetrics() throws JacksonException {
    JsonNode report = json("sim trees --nodes 20 --topics 3 --messages 2 --json");
    List<String> names = new ArrayList<>();
    report.propertyNames().forEach(names::add);
    assertThat(names)
        .containsExactly(
            "nodes",
            "topics",
            "subscribers",
            "published",
            "delivered",
            "missing",
            "repeated",
            "delivery_ms_mean",
            "delivery_ms_p50",
            "delivery_ms_p99",
            "direct_ms_mean",
            "stretch",
            "copies_max",
            "tree_depth_max",
            "trees_per_node_mean",
            "trees_per_node_max",
            "trees_ratio",
            "targets_met",
            "messages",
            "virtual_s",
            "wall_s",
            "peak_heap_mb",
            "trace_hash");
    assertThat(report.path("subscribers").asInt()).isEqualTo(20);
    assertThat(report.path("published").asInt()).isEqualTo(6);
    assertThat(report.path("delivered").asInt()).isEqualTo(120);
    assertThat(report.path("trees_per_node_max").asInt()).isEqualTo(3);
    assertThat(report.path("targets_met").asBoolean()).isTrue();
  }

  @Test
  @Tag("long")
  void traceDependsOnlyOnSeed() throws JacksonException {
    String command = "sim trees --nodes 10 --messages 1 --json --seed ";
    String hash = json(command + 1).path("trace_hash").asString();
    assertThat(json(command + 1).path("trace_hash").asString()).isEqualTo(hash);
    assertThat(json(command + 2).path("trace_hash").asString()).isNotEqualTo(hash);
  }

  @Test
  void printsHumanReadableReportWithoutJsonOption() {
    assertThat(run("sim trees --nodes 10 --subscribers 4 --messages 1")).isEqualTo(Exit.DONE);
    assertThat(out.toString().replaceAll(" +", " "))
        .contains("nodes 10", "subscribers 4", "missing 0", "targets_met true", "trace");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "sim trees | --nodes",
        "sim trees --nodes 0 | --nodes must be between 1 and 20000, was 0",
        "sim trees --nodes 10 --topics 0 | --topics must be between 1 and 10000, was 0",
        "sim trees --nodes 10 --subscribers 11 | --subscribers must be between 1 and 10, was 11",
        "sim trees --nodes 10 --messages 1001 | --messages must be between 1 and 1000, was 1001",
        "sim trees --nodes 1000 --topics 1001 | the number of topics times the subscribers per"
            + " topic must be between 1 and 1000000",
        "sim trees --nodes 10000 --topics 100 --messages 11 | deliveries must be between 1 and"
            + " 10000000",
        "sim trees --nodes 10 --latencies /nowhere/matrix | cannot read /nowhere/matrix",
      })
  void badUsageExitsWithTwo(String arguments, String culprit) {
    assertThat(run(arguments)).isEqualTo(Exit.USAGE);
    assertThat(err.toString()).startsWith("kringle: ").contains(culprit);
  }
}
