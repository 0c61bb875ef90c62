package io.kringle.sim.overlay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.sim.overlay.ChurnScheduleParser.Event;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a file of comings and goings may say. */
class ChurnScheduleParserTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @TempDir private Path directory;

  private List<Event> read(String text) throws IOException {
    return ChurnScheduleParser.read(Files.writeString(directory.resolve("churn"), text), 3, MINUTE);
  }

  @Test
  void sortsEventsByTimeAndThenByLine() throws IOException {
    assertThat(read("# who comes\n\n 2.5\tjoin  late\n1 leave 0\n1 join 0\n60 leave late\n"))
        .containsExactly(
            new Event(4, Duration.ofSeconds(1), false, "0"),
            new Event(5, Duration.ofSeconds(1), true, "0"),
            new Event(3, Duration.ofMillis(2_500), true, "late"),
            new Event(6, MINUTE, false, "late"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "1 join         ; line 1 is not 'seconds join|leave node'",
        "1 join a b     ; line 1 is not 'seconds",
        "soon join a    ; line 1: not a number of seconds: soon",
        "-1 join a      ; line 1: the time of a join or leave must be between 0 and 60.0 seconds"
            + " (the duration of the lookups), was -1",
        "NaN join a     ; was NaN",
        "60.1 join a    ; was 60.1",
        "1e300 join a   ; was 1e300",
        "1 dance a      ; line 1: expected join or leave, was dance",
        "1 join 2       ; line 1: 2 joins, but is already present",
        "1 leave 3      ; line 1: 3 leaves, but is not present",
      },
      quoteCharacter = '"')
  void rejectsInvalidEventWithLineNumber(String line, String text) {
    assertThatThrownBy(() -> read(line + "\n"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(text);
  }

  @Test
  void rejectsScheduleThatRemovesLastNode() {
    assertThatThrownBy(() -> read("1 leave 0\n1 leave 1\n2 leave 2\n"))
        .hasMessageContaining("line 3: no node is left");
  }

  @Test
  void linesAndNamesAreBounded() {
    assertThatThrownBy(() -> read("1 join " + "a".repeat(ChurnScheduleParser.MAX_NAME + 1)))
        .hasMessageContaining("at most 100 characters");
    assertThatThrownBy(() -> read("1 join " + "a".repeat(ChurnScheduleParser.MAX_LINE)))
        .hasMessageContaining("more than 1000 characters");
    assertThatThrownBy(() -> read("#\n".repeat(ChurnScheduleParser.MAX_LINES + 1)))
        .hasMessageContaining("more than 1000000 lines");
  }

  @Test
  void rejectsInvalidUtf8() throws IOException {
    Path file = Files.write(directory.resolve("bytes"), new byte[] {(byte) 0xff, (byte) 0xff, 10});
    assertThatThrownBy(() -> ChurnScheduleParser.read(file, 3, MINUTE))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("is not UTF-8 text");
  }
}
