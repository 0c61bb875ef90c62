package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.Exit;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** The simulation of a node's costs as it is called from a shell. */
@Tag("long")
class SimScaleCommandTest {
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
  void reportsTheCostsOfAllWorkUnderChurn() throws JacksonException {
    JsonNode report = json("sim scale --nodes 12 --seed 1 --duration 25s --churn 15 --json");
    assertThat(report.path("replaced").asInt()).isPositive();
    assertThat(report.path("operations").asInt()).isGreaterThan(500);
    assertThat(report.path("failed").isInt()).isTrue();
    assertThat(report.path("unexplained").asInt(-1)).isZero();
    for (String cost : List.of("messages_per_second", "connections", "state_entries")) {
      assertThat(report.path("mean").path(cost).asDouble())
          .as(cost)
          .isPositive()
          .isLessThanOrEqualTo(report.path("busiest").path(cost).asDouble());
    }
  }

  @Test
  void traceDependsOnlyOnSeed() throws JacksonException {
    String command = "sim scale --nodes 5 --duration 1s --work records,watch --json --seed ";
    String hash = json(command + 1).path("trace_hash").asString();
    assertThat(json(command + 1).path("trace_hash").asString()).isEqualTo(hash);
    assertThat(json(command + 2).path("trace_hash").asString()).isNotEqualTo(hash);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "sim scale | --nodes",
        "sim scale --nodes 4 | --nodes must be between 5 and 10000, was 4",
        "sim scale --nodes 5 --churn 21 | --churn must be between 0 and 20",
        "sim scale --nodes 5 --max-connections 1 | max-connections",
        "sim scale --nodes 5 --work sleep | --work",
      })
  void badUsageExitsWithTwo(String arguments, String culprit) {
    assertThat(run(arguments)).isEqualTo(Exit.USAGE);
    assertThat(err.toString()).startsWith("kringle: ").contains(culprit);
  }
}
