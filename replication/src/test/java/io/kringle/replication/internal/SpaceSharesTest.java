package io.kringle.replication.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.FairShare;
import io.kringle.replication.StorageSpace;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SpaceSharesTest {
  private static final long MIB = 1 << 20;
  private static final long RESERVE = 128 * MIB;
  private static final long WRITE = 64 * 1024;

  private final SpaceShares shares = new SpaceShares();
  private long free = 6 * RESERVE;

  private void grow(long bytes) {
    free -= bytes;
    shares.measured(new StorageSpace.Disk(free, RESERVE));
  }

  private void flood(String token, int amplification) {
    while (shares.refusal(token).isEmpty() && free >= RESERVE) {
      shares.count(token, 1, WRITE);
      grow(amplification * WRITE);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 9})
  void eachFloodLeavesAQuarterOfTheRestWhateverAWriteCosts(int amplification) {
    flood("first", amplification);
    assertThat(free - RESERVE).isBetween(120 * MIB, 128 * MIB);
    assertThat(shares.warning().orElseThrow()).contains("first");

    flood("second", amplification);
    assertThat(free - RESERVE).isBetween(28 * MIB, 32 * MIB);
    assertThat(shares.refusal("third")).isEmpty();
  }

  @Test
  void aTokenThatOnlyOverwritesIsNeverRejectedAndFreesNoShare() {
    flood("greedy", 3);
    for (int round = 0; round < 1_000; round++) {
      shares.count("steady", 1, 20 * MIB);
      grow(20 * MIB);
      grow(-20 * MIB);
    }

    assertThat(shares.refusal("steady")).isEmpty();
    assertThat(shares.refusal("greedy")).isPresent();
  }

  @Test
  void aSlowFloodIsChargedAlthoughTheMeasurementsAreNoisy() {
    while (shares.refusal("slow").isEmpty() && free >= RESERVE) {
      shares.count("slow", 1, 4_096);
      grow(4_096 + MIB);
      grow(-MIB);
    }

    assertThat(free - RESERVE).isGreaterThan(120 * MIB);
  }

  @Test
  void aTokenIsNotChargedForGrowthThatItsWritesCannotExplain() {
    while (free > RESERVE + 8 * MIB) {
      shares.count("modest", 1, 1_000);
      grow(MIB);
    }

    assertThat(shares.refusal("modest")).isEmpty();
    assertThat(shares.warning()).isEmpty();
  }

  @Test
  void callersWithoutATokenTakeEverythingAndNobodyElseIsBlamed() {
    grow(RESERVE + 2 * MIB);
    shares.count("modest", 1, WRITE / 2);
    flood(FairShare.ANONYMOUS, 3);

    assertThat(free).isLessThan(RESERVE);
    assertThat(shares.isShort()).isFalse();
  }

  @Test
  void freedSpaceEndsTheRejectionAndAtLastTheCounting() {
    flood("greedy", 3);
    grow(-8 * MIB);
    assertThat(shares.refusal("greedy")).isEmpty();
    assertThat(shares.isShort()).isTrue();

    grow(-4 * RESERVE);
    assertThat(shares.isShort()).isFalse();
    assertThat(shares.isCounting()).isFalse();
  }
}
