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

/** The simulation of hostile nodes as it is called from a shell. */
class SimEclipseCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String arguments) {
    return Main.execute(
        new PrintWriter(out, true), new PrintWriter(err, true), arguments.split(" "));
  }

  private static List<String> names(JsonNode object) {
    List<String> names = new ArrayList<>();
    object.propertyNames().forEach(names::add);
    return names;
  }

  @Test
  @Tag("long")
  void reportHasAllMetricsForBothRings() throws JacksonException {
    String command = "sim eclipse --nodes 30 --lookups 20 --ids chosen --conduct misroute --json";
    assertThat(run(command)).as(err.toString()).isEqualTo(Exit.DONE);
    JsonNode report = CommandJson.MAPPER.readTree(out.toString());
    assertThat(names(report))
        .containsExactly(
            "nodes",
            "hostile",
            "ids",
            "conduct",
            "newcomers",
            "public",
            "seed",
            "undefended",
            "defended",
            "target_met",
            "wall_s");
    assertThat(names(report.path("defended")))
        .isEqualTo(names(report.path("undefended")))
        .containsExactly(
            "lookups",
            "reached",
            "crowded_lookups",
            "crowded_reached",
            "crowded_owned_by_hostile",
            "newcomers_joined",
            "newcomers_at_home",
            "newcomers_lookups",
            "newcomers_reached",
            "ms_p50",
            "ms_p99",
            "messages_per_lookup",
            "messages_per_node_s",
            "messages",
            "virtual_s",
            "trace_hash");
    assertThat(report.path("ids").asString()).isEqualTo("chosen");
    assertThat(report.path("defended").path("lookups").asInt()).isEqualTo(18);
    assertThat(report.path("defended").path("reached").asInt()).isEqualTo(18);
    assertThat(report.path("defended").path("crowded_lookups").asInt()).isEqualTo(2);
    assertThat(report.path("defended").path("crowded_reached").asInt()).isZero();
  }

  @Test
  void printsHumanReadableReportWithoutJsonOption() {
    assertThat(run("sim eclipse --nodes 20 --hostile 0.1 --lookups 10")).isEqualTo(Exit.DONE);
    assertThat(out.toString().replaceAll(" +", " "))
        .contains(
            "nodes 20",
            "hostile 0.100",
            "conduct mixed",
            "ids admitted",
            "seed 1",
            "lookups trust every node",
            "lookups trust no single node",
            "reached 10 ",
            "target_met true");
  }

  @Test
  @Tag("long")
  void publicRingReportIncludesNewcomerMetrics() {
    String ring = "sim eclipse --nodes 20 --hostile 0.1 --public --networks 1 --newcomers 2";
    assertThat(run(ring + " --lookups 20")).isEqualTo(Exit.DONE);
    assertThat(out.toString().replaceAll(" +", " "))
        .contains("power 1", "networks 1", "newcomers_at_home 2", "newcomers_reached 2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "sim eclipse --nodes 19 | --nodes must be between 20 and 20000, was 19",
        "sim eclipse --hostile 0.95 | --hostile must be a fraction that gives at least one hostile"
            + " node and is at most 0.9, was 0.95",
        "sim eclipse --nodes 20 --hostile 0.01 | --hostile must be a fraction that gives at least"
            + " one hostile node and is at most 0.9",
        "sim eclipse --lookups 0 | --lookups must be between 1 and 1000000, was 0",
        "sim eclipse --newcomers 1001 | --newcomers must be between 0 and 1000, was 1001",
        "sim eclipse --public --power 0 | --power must be between 1 and 1000, was 0",
        "sim eclipse --public --networks 0 | --networks must be between 1 and 65536, was 0",
        "sim eclipse --power 2 | --public",
        "sim eclipse --ids stolen | --ids",
        "sim eclipse --conduct honest | --conduct",
        "sim eclipse --latencies /nowhere/matrix | cannot read /nowhere/matrix",
      })
  void badUsageExitsWithTwo(String arguments, String culprit) {
    assertThat(run(arguments)).isEqualTo(Exit.USAGE);
    assertThat(err.toString()).startsWith("kringle: ").contains(culprit);
  }
}
