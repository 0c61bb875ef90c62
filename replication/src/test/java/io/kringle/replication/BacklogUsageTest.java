package io.kringle.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Retention;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class BacklogUsageTest {
  private static final Retention MONTH = Retention.ofAge(Duration.ofDays(30));

  private static double usage(long gibibytes, int days, Retention retention) {
    long age = Duration.ofDays(days).toMillis();
    return new Ledgers.Backlog("orders", "group billing", 1_000, gibibytes << 30, age, retention)
        .usage(0);
  }

  @Test
  void defaultQuotaAllowsAReplayOfTheRetainedMessages() {
    assertThat(usage(10, 30, MONTH)).isEqualTo(0.5);
    assertThat(usage(10, 1, Retention.ofBytes(10L << 30))).isEqualTo(0.5);
  }

  @Test
  void defaultQuotaAppliesBeyondTwiceTheRetention() {
    assertThat(usage(10, 61, MONTH)).isGreaterThan(1);
    assertThat(usage(2, 0, Retention.DEFAULT)).isEqualTo(2);
    assertThat(usage(2, 0, Retention.ofItems(100))).isEqualTo(2);
  }

  @Test
  void chosenQuotaAlwaysApplies() {
    assertThat(usage(10, 1, MONTH.backlog(5L << 30, Retention.WhenFull.REJECT))).isEqualTo(2);
  }
}
