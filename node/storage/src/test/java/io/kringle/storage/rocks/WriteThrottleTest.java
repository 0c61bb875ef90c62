package io.kringle.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.kringle.replication.WritePressure;
import io.kringle.storage.rocks.WriteThrottle.Backlog;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WriteThrottleTest {
  private static final long MEMTABLE = 1_000_000;

  private final WriteThrottle throttle = new WriteThrottle(MEMTABLE, 0);

  @ParameterizedTest
  @CsvSource({
    "2, 19, 63, NONE",
    "3, 0, 0, HIGH",
    "0, 36, 0, HIGH",
    "0, 0, 256, HIGH",
    "5, 0, 0, STALLED",
    "0, 52, 0, STALLED",
    "0, 0, 448, STALLED"
  })
  void pressureFollowsTheLargestBacklog(
      int memtables, int files, long gib, WritePressure expected) {
    Backlog backlog = new Backlog(memtables * MEMTABLE, files, gib << 30);
    assertThat(throttle.pressure(backlog, 100 * MEMTABLE, 0)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"19, 100", "20, 10", "28, 5", "32, 2.5"})
  void writersSlowDownGraduallyAsCompactionsFallBehind(int files, double memtablesInTenSeconds) {
    long written = 0;
    for (int millis = 0; millis < 10_000; millis++) {
      long now = TimeUnit.MILLISECONDS.toNanos(millis);
      if (throttle.pressure(new Backlog(0, files, 0), written, now) == WritePressure.NONE) {
        written += MEMTABLE / 100;
      }
    }
    assertThat((double) written / MEMTABLE).isCloseTo(memtablesInTenSeconds, withinPercentage(3));
  }

  @Test
  void aLargeWriteDelaysOthersForASecondAtMost() {
    Backlog backlog = new Backlog(0, 35, 0);
    assertThat(throttle.pressure(backlog, 9 * MEMTABLE, 0)).isEqualTo(WritePressure.HIGH);
    assertThat(throttle.pressure(backlog, 9 * MEMTABLE, TimeUnit.SECONDS.toNanos(1)))
        .isEqualTo(WritePressure.NONE);
  }
}
