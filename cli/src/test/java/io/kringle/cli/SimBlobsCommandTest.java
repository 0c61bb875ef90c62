package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.Exit;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

final class SimBlobsCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String options) {
    return Main.execute(
        new PrintWriter(out, true),
        new PrintWriter(err, true),
        ("sim blobs " + options).split(" "));
  }

  @Test
  void optionsHaveUnits() throws JacksonException {
    assertThat(run("--nodes 4 --size 1.5MB --rate 500kB/s --poison 0.25 --seed 3 --json"))
        .isEqualTo(Exit.DONE);
    JsonNode report = CommandJson.MAPPER.readTree(out.toString());
    assertThat(report.path("completed").asInt()).isEqualTo(3);
    assertThat(report.path("source_copies").asDouble()).isGreaterThanOrEqualTo(1);
    assertThat(report.path("virtual_s").asDouble() / report.path("time_ratio").asDouble())
        .isBetween(2.99, 3.01);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--seed 1 --size 5 | --size must be a size such as",
        "--seed 1 --size 65GB | --size must be between 1kB and 64GB, was 65GB",
        "--seed 1 --rate 5GB | --rate must be a rate such as",
        "--seed 1 --churn 1 | --churn must be between 0 and 0.9, was 1",
        "--seed 1 --nodes 1.5 | --nodes must be a whole number",
        "--seed 1 --seeds 1..2 | specify either --seeds A..B or --seed S"
      })
  void invalidOptionsAreUsageErrors(String options, String message) {
    assertThat(run(options)).isEqualTo(Exit.USAGE);
    assertThat(err.toString()).contains(message);
  }
}
