package io.kringle.replication.messages.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.Epochs;
import io.kringle.spi.RestorePlan;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** How recoveries advance the versions of an arc. */
final class ArcMarksTest {
  private static final long EPOCH = 1L << 40;

  @Test
  void eachRecoverySkipsOneEpoch() {
    ArcMarks once = ArcMarks.NONE.recovered(1, Instant.EPOCH);

    assertThat(once.lastVersion(0)).isEqualTo(EPOCH);
    assertThat(once.lastVersion(7)).isEqualTo(EPOCH);
    assertThat(once.lastVersion(EPOCH + 7)).isEqualTo(EPOCH + 7);
    assertThat(once.recovered(2, Instant.EPOCH).lastVersion(EPOCH + 7)).isEqualTo(2 * EPOCH);
  }

  @Test
  void recoveryExceedsARestoreWhoseLastStepMayBeLost() {
    RestorePlan plan = RestorePlan.skipping(16, 1, 0, 0);
    ArcMarks closed = ArcMarks.NONE.after(plan, RestoreMark.Step.CLOSE);

    assertThat(closed.recovered(1, Instant.EPOCH).lastVersion(0)).isEqualTo(17 * EPOCH);
  }

  @Test
  void recoveryExceedsARangeThatWasDeclaredEmpty() {
    ArcMarks empty = ArcMarks.startingAt(new Epochs(128 * EPOCH, 16));

    assertThat(empty.recovered(1, Instant.EPOCH).lastVersion(128 * EPOCH + 7))
        .isEqualTo(129 * EPOCH);
  }

  @Test
  void mergedArcsKeepTheSkippedVersionsAndThePossibleLossOfEither() {
    ArcMarks recovered = ArcMarks.NONE.recovered(1, Instant.EPOCH);

    assertThat(ArcMarks.NONE.mergedWith(recovered)).isEqualTo(recovered);
    assertThat(recovered.mergedWith(ArcMarks.NONE)).isEqualTo(recovered);
  }

  @Test
  void versionsSaturate() {
    ArcMarks last = ArcMarks.NONE.raisedBy(1, Long.MAX_VALUE - 1);

    assertThat(last.recovered(1, Instant.EPOCH).recovered(2, Instant.EPOCH).lastVersion(1))
        .isEqualTo(Long.MAX_VALUE);
  }

  private static ArcMarks restoredAfter(Duration age) {
    Instant taken = Instant.parse("2027-01-01T00:00:00Z");
    RestorePlan plan = RestorePlan.at(taken.plus(age), taken, RestorePlan.skipping(0, 1, 7, 0));
    return ArcMarks.NONE.after(plan, RestoreMark.Step.CLOSE).after(plan, RestoreMark.Step.FINISH);
  }

  @Test
  void recoveryOfARestoredArcFollowsTheClockUnlessThatIsBehind() {
    ArcMarks first = restoredAfter(Duration.ofSeconds(10));
    ArcMarks second = restoredAfter(Duration.ofMinutes(2));
    ArcMarks recovered = first.recovered(1, Instant.parse("2027-01-01T00:01:00Z"));

    assertThat(recovered.lastVersion(0))
        .isStrictlyBetween(first.lastVersion(0), second.lastVersion(0));
    assertThat(recovered.ledgerEpoch(1))
        .isStrictlyBetween(first.ledgerEpoch(0), second.ledgerEpoch(0));
    assertThat(first.recovered(1, Instant.EPOCH).lastVersion(0))
        .isEqualTo(RestorePlan.nextEpoch(first.lastVersion(0)));
  }

  @Test
  void eachRestoreOfOneBackupAndEachLossAfterItHasALaterLedgerEpoch() {
    ArcMarks first = restoredAfter(Duration.ofSeconds(10));
    ArcMarks second = restoredAfter(Duration.ofSeconds(15));
    Epochs known = second.epochs(0);

    assertThat(ArcMarks.NONE.recovered(1, Instant.EPOCH).ledgerEpoch(1)).isOne();
    assertThat(second.ledgerEpoch(0)).isGreaterThan(first.ledgerEpoch(0));
    assertThat(second.recovered(1, Instant.EPOCH).ledgerEpoch(1))
        .isGreaterThan(second.ledgerEpoch(0));
    assertThat(ArcMarks.startingAt(known).ledgerEpoch(known.recoveries() + 1))
        .isGreaterThan(second.ledgerEpoch(0));
  }
}
