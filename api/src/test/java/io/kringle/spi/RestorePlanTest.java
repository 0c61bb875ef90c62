package io.kringle.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class RestorePlanTest {
  private static final long EPOCH = 1L << 40;
  private static final Instant NOW = Instant.parse("2027-01-09T12:00:00Z");

  @Test
  void skipsEpochsOfVersionsAndTokens() {
    assertThat(RestorePlan.skipping(2, 9, 3 * EPOCH + 17, 4))
        .isEqualTo(new RestorePlan(9, 5 * EPOCH, 6));
  }

  @Test
  void laterRestoreOfAnyBackupExceedsAllEarlierRings() {
    RestorePlan original = new RestorePlan(1, 17, 0);
    RestorePlan first = RestorePlan.at(NOW, NOW, original);
    RestorePlan used = new RestorePlan(2, first.versionBase() + 500_000, first.recoveries());

    RestorePlan second = RestorePlan.at(NOW.plusSeconds(1), NOW, used);
    RestorePlan third = RestorePlan.at(NOW.plusSeconds(2), NOW, original);

    assertThat(second.versionBase()).isGreaterThan(used.versionBase());
    assertThat(second.recoveries()).isGreaterThan(used.recoveries());
    assertThat(third.versionBase()).isGreaterThan(second.versionBase() + 500_000);
  }

  @Test
  void backupThatIsAheadOfTheClockStillGetsRisingNumbers() {
    RestorePlan ahead = new RestorePlan(1, 5_000 * EPOCH, 0);

    long first = RestorePlan.at(NOW.plusSeconds(1), NOW, ahead).versionBase();
    long second = RestorePlan.at(NOW.plusSeconds(2), NOW, ahead).versionBase();

    assertThat(first).isGreaterThan(ahead.versionBase() + EPOCH);
    assertThat(second).isGreaterThan(first + 500_000);
  }

  @Test
  void numbersLeaveRoomInTheirEpochAndFitJsonForACentury() {
    for (int day = 0; day < 36_500; day++) {
      Instant now = NOW.plus(Duration.ofDays(day));
      long base = RestorePlan.at(now, now, new RestorePlan(1, 0, 0)).versionBase();

      assertThat(RestorePlan.nextEpoch(base) - base).isGreaterThan(EPOCH / 2);
      assertThat(base).isLessThan(1L << 53);
    }
  }

  @Test
  void aPlanOutOfRangeIsRefused() {
    RestorePlan last = new RestorePlan(1, 1L << 59, 1 << 17);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> RestorePlan.skipping(1, 1, last.versionBase(), 0));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RestorePlan.skipping(1, 1, 0, last.recoveries()));
    assertThatIllegalArgumentException().isThrownBy(() -> new RestorePlan(1, -1, 0));
    assertThatIllegalArgumentException().isThrownBy(() -> new RestorePlan(1, 0, -1));
  }
}
