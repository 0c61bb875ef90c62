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

/** The repair of a ring as it is called from a shell. */
class SimRepairCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String arguments) {
    return Main.execute(
        new PrintWriter(out, true), new PrintWriter(err, true), arguments.split(" "));
  }

  private JsonNode json(String arguments) throws JacksonException {
    out.getBuffer().setLength(0);
    assertThat(run(arguments)).as(err.toString()).isEqualTo(Exit.DONE);
    List<String> lines = out.toString().lines().toList();
    return CommandJson.MAPPER.readTree(lines.getLast());
  }

  private static List<String> names(JsonNode report) {
    List<String> names = new ArrayList<>();
    report.propertyNames().forEach(names::add);
    return names;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "crash | lookups,lost,misdelivered,correct_after_s,slow_until_s",
        "split | two_rings_after_s",
        "crowd --crowd 5 | crowd,refused,join_ms_p50,join_ms_p99,join_ms_max",
      })
  @Tag("long")
  void reportHasAllMetricsOfChosenFault(String fault, String figures) throws JacksonException {
    JsonNode report = json("sim repair --nodes 20 --seed 7 --json --fault " + fault);
    List<String> expected = new ArrayList<>(List.of("fault", "nodes", "seed"));
    expected.addAll(List.of(figures.split(",")));
    expected.addAll(
        List.of(
            "agreed_after_s",
            "target_met",
            "violation",
            "messages",
            "virtual_s",
            "wall_s",
            "trace_hash"));
    assertThat(names(report)).isEqualTo(expected);
    assertThat(fault).startsWith(report.path("fault").asString());
    assertThat(report.path("nodes").asInt()).isEqualTo(20);
    assertThat(report.path("seed").asInt()).isEqualTo(7);
    assertThat(report.path("agreed_after_s").asDouble()).isBetween(0.1, 60.0);
    assertThat(report.path("target_met").asBoolean()).isTrue();
    assertThat(report.path("violation").isNull()).isTrue();
    assertThat(report.path("trace_hash").asString()).matches("[0-9a-f]{16}");
  }

  @Test
  void traceDependsOnlyOnSeed() throws JacksonException {
    String command = "sim repair --fault crowd --nodes 10 --crowd 5 --json --seed ";
    String hash = json(command + 1).path("trace_hash").asString();
    assertThat(json(command + 1).path("trace_hash").asString()).isEqualTo(hash);
    assertThat(json(command + 2).path("trace_hash").asString()).isNotEqualTo(hash);
  }

  @Test
  void printsHumanReadableReportWithoutJsonOption() {
    assertThat(run("sim repair --fault crowd --nodes 10 --crowd 5")).isEqualTo(Exit.DONE);
    assertThat(out.toString().replaceAll(" +", " "))
        .contains(
            "fault crowd", "nodes 10", "refused 0", "agreed_after_s", "target_met true", "trace");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "sim repair | --fault",
        "sim repair --fault flood | --fault must be crash, split or crowd, was flood",
        "sim repair --fault crash --nodes 1 | --nodes must be between 2 and 5000",
        "sim repair --fault crash --nodes many | many",
        "sim repair --fault crowd --crowd 0 | --crowd must be between 1 and 5000, was 0",
        "sim repair --fault crash --crowd 5 | the option --crowd requires --fault crowd",
        "sim repair --fault crash --latencies /nowhere/matrix | cannot read" + " /nowhere/matrix",
      })
  void badUsageExitsWithTwo(String arguments, String culprit) {
    assertThat(run(arguments)).isEqualTo(Exit.USAGE);
    assertThat(err.toString()).startsWith("kringle: ").contains(culprit);
  }
}
