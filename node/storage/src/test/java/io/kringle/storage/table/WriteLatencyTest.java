package io.kringle.storage.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class WriteLatencyTest {
  private static final long MILLI = 1_000_000;

  private final WriteLatency latency = new WriteLatency();
  private long now;

  private Optional<Duration> write(long millis, long bytes) {
    latency.begin(now);
    now += millis * MILLI;
    latency.end(now, bytes);
    return latency.ifSlow(now);
  }

  @Test
  void aDiskIsSlowFromTheThirdWriteOf200MillisUntilAFastOne() {
    assertThat(write(200, 0)).isEmpty();
    assertThat(write(200, 0)).isEmpty();
    assertThat(write(200, 0)).contains(Duration.ofMillis(200));
    assertThat(write(1, 0)).isEmpty();
  }

  @Test
  void onePauseAndLargeWritesAreNoSlowDisk() {
    assertThat(write(5_000, 0)).isEmpty();
    assertThat(write(300, 4 << 20)).isEmpty();
    assertThat(write(300, 4 << 20)).isEmpty();
  }

  @Test
  void aWriteThatDoesNotEndIsReportedAfterASecond() {
    latency.begin(0);

    assertThat(latency.ifSlow(999 * MILLI)).isEmpty();
    assertThat(latency.ifSlow(7_000 * MILLI)).contains(Duration.ofSeconds(7));
  }
}
