package io.kringle.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A scenario that is wrong fails, and says where. */
final class ScenarioRunnerTest {
  private static final List<String> SOUND =
      List.of(
          "# A record is read where it was not written.",
          "ring 2 seed=1",
          "put apple red at a",
          "  put apple: version 1",
          "get apple at b",
          "  get apple: red");

  private static Scenario scenario(List<String> lines) {
    return new Scenario("test.txt", lines);
  }

  @Test
  void matchingTracePasses() {
    scenario(SOUND).verify();
  }

  @ParameterizedTest
  @CsvSource({
    "4, '  put apple: version 2'",
    "6, '  get apple: green'",
    "6, '  GET apple: red'",
  })
  void reportsLineOfMismatchedTrace(int line, String wrong) {
    List<String> lines = new ArrayList<>(SOUND);
    lines.set(line - 1, wrong);
    assertThatThrownBy(scenario(lines)::verify)
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("test.txt:" + line + ": ");
  }

  @Test
  void reportsMissingTraceLine() {
    assertThatThrownBy(scenario(SOUND.subList(0, 5))::verify)
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("test.txt:6: ");
  }

  @Test
  void reportsExtraTraceLine() {
    List<String> lines = new ArrayList<>(SOUND);
    lines.add("  get apple: red");
    assertThatThrownBy(scenario(lines)::verify)
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("test.txt:7: ");
  }

  @ParameterizedTest
  @CsvSource({
    "drop apple at a, unknown command 'drop'",
    "put apple at a, 'put KEY VALUE at NODE'",
    "get apple at c, there is no node c",
    "join x, a node is called a to o",
    "crash a a, a is down",
    "restart a, a is up",
    "trace Shout, there is no message Shout",
    "trace RequestVote(epoch), RequestVote has no field epoch",
    "advance soon, cannot be parsed to a Duration",
    "ring many seed=1, many",
  })
  void reportsInvalidCommandWithLineAndReason(String command, String reason) {
    assertThatThrownBy(scenario(List.of("# Wrong.", "ring 1 seed=1", "", command))::replay)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("test.txt:4: ")
        .hasMessageContaining(reason);
  }

  @Test
  void scenarioMustStartWithRingCommand() {
    assertThatThrownBy(scenario(List.of("crash a"))::replay).hasMessageStartingWith("test.txt:1: ");
  }

  @Test
  void replayRegeneratesExpectedTrace() {
    List<String> commands = SOUND.stream().filter(line -> !line.startsWith(" ")).toList();
    assertThat(scenario(commands).replay()).isEqualTo(SOUND);
  }
}
