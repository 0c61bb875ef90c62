package io.kringle.replication.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.FairShare;
import io.kringle.replication.StorageSpace;
import io.kringle.replication.messages.stored.SpaceCharge;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SpaceSharesTest {
  private static final long MIB = 1 << 20;
  private static final long RESERVE = 128 * MIB;
  private static final long WRITE = 64 * 1024;

  private SpaceShares shares = new SpaceShares();
  private long free = 8 * RESERVE;
  private long stored;

  private void grow(long bytes) {
    free -= bytes;
    shares.measured(new StorageSpace.Disk(free, RESERVE), stored);
  }

  private void flood(String token, int amplification) {
    while (shares.refusal(token).isEmpty() && free >= RESERVE) {
      shares.count(token, 1, WRITE);
      grow(amplification * WRITE);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 9})
  void eachFloodLeavesAQuarterOfTheSlicesWhateverAWriteCosts(int amplification) {
    flood("first", amplification);
    assertThat(free - RESERVE).isBetween(248 * MIB, 256 * MIB);
    assertThat(shares.warning().orElseThrow()).contains("first");

    flood("second", amplification);
    assertThat(free - RESERVE).isBetween(104 * MIB, 128 * MIB);
    assertThat(shares.refusal("third")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 300 * MIB, 50_000 * MIB})
  void oneFloodEndsBeforeCachesAndBlobsGiveWay(long storedBytes) {
    stored = storedBytes;
    free += 1_024 * MIB;

    flood("greedy", 3);

    assertThat(new StorageSpace.Disk(free, RESERVE).spareBytes(stored))
        .isBetween(120 * MIB, 128 * MIB);
  }

  @Test
  void restoredChargesAreReleasedInTheSameOrder() {
    flood("first", 3);
    flood("second", 3);
    List<SpaceCharge> charges = shares.charges();

    shares = new SpaceShares();
    shares.restore(charges);

    assertThat(shares.charges()).isEqualTo(charges);
    grow(-RESERVE);
    assertThat(shares.refusal("second")).isEmpty();
    assertThat(shares.warning().orElseThrow()).contains("first");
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

    assertThat(free - RESERVE).isGreaterThan(248 * MIB);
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
    grow(RESERVE + 3 * MIB);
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

    grow(-5 * RESERVE);
    assertThat(shares.isShort()).isFalse();
    assertThat(shares.isCounting()).isFalse();
  }
}
