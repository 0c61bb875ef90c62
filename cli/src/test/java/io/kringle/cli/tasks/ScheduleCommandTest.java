package io.kringle.cli.tasks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ScheduleStatus;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduleCommandTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1|0|s: every 1h, no further runs, 1 task so far",
        "2|1|s: every 1h, no further runs, 2 tasks so far, 1 run skipped",
        "0|63|s: every 1h, no further runs, 0 tasks so far, 63 runs skipped",
      })
  void aScheduleShowsItsSkippedRuns(long added, long skipped, String line) {
    var schedule =
        new ScheduleStatus(
            "s",
            "every 1h",
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            added,
            skipped,
            "",
            Optional.empty());

    assertThat(ScheduleCommand.format(schedule)).isEqualTo(line);
  }
}
