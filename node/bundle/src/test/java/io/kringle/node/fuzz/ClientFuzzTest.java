package io.kringle.node.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.TestSize;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Nothing that a client sends, and nothing that a backup contains, ends a node or stops other
 * callers. {@code -Dfuzz.seed} sets the first seed, and {@code -Dfuzz.seeds} their number. The
 * timeout ends an endless loop.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class ClientFuzzTest {
  private static final int ROUNDS = 6;
  private static final int BURSTS = 150;
  private static final int MAX_RESTORES = 20;
  private static final int MAX_REPAIRS = 3;

  private static BackupForgery backup;

  static LongStream seeds() {
    long first = Long.getLong("fuzz.seed", 1);
    return LongStream.range(first, first + Integer.getInteger("fuzz.seeds", TestSize.of(1, 10)));
  }

  @BeforeAll
  static void takeBackup() {
    FuzzedRing source = new FuzzedRing(new SplittableRandom(0));
    source.startVictim();
    source.attack(BURSTS);
    backup = BackupForgery.of(source);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void fuzzedMessagesNeitherCrashNodeNorSuspendCollection(long seed) {
    FuzzedRing ring = new FuzzedRing(new SplittableRandom(seed));
    ring.startVictim();
    for (int round = 1; round <= ROUNDS; round++) {
      ring.attack(BURSTS);
      assertThat(ring.suspended()).isEmpty();
      if (round % 3 == 0) {
        ring.changeLeaders();
      }
    }
    assertThat(ring.deliverRemainingTypes()).as("types that were never delivered").isEmpty();
    Oracle.checkRecovery(ring);
    assertThat(ring.failuresOf(new Workload("bystander"))).isEmpty();
    assertThat(ring.suspended()).isEmpty();
    ring.checkInvariants();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void forgedBackupCrashesNoNode(long seed) {
    FuzzedRing ring = restoreForgery(new SplittableRandom(seed));
    ring.startVictim();
    ring.attack(BURSTS / 3);
    ring.changeLeaders();
    ring.attack(BURSTS / 3);
    // All names share some collections, such as those of leases, which an operator has to delete.
    List<Throwable> failures = ring.failuresOf(new Workload("bystander"));
    for (int i = 0; i < MAX_REPAIRS && !failures.isEmpty() && !ring.suspended().isEmpty(); i++) {
      ring.suspended().forEach(id -> ring.get(ring.member().deleteCollection(id)));
      ring.run(Duration.ofSeconds(2));
      failures = ring.failuresOf(new Workload("bystander " + i));
    }
    assertThat(failures).isEmpty();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void forgedResponsesCrashNoNode(long seed) {
    FuzzedRing ring = new FuzzedRing(new SplittableRandom(seed));
    ring.startVictim();
    ring.containFaults();
    ring.lie();
    for (int round = 1; round <= ROUNDS; round++) {
      ring.attack(0);
    }
  }

  private static FuzzedRing restoreForgery(SplittableRandom random) {
    for (int i = 0; i < MAX_RESTORES; i++) {
      FuzzedRing ring = new FuzzedRing(random);
      ring.containFaults();
      if (backup.forged(ring, random).restore(ring)) {
        return ring;
      }
    }
    throw new AssertionError("the ring refused every forged backup");
  }

  @Test
  void restoreCannotFinishUntilEveryLedgerIsComplete() {
    FuzzedRing ring = new FuzzedRing(new SplittableRandom(0));
    assertThat(backup.withoutNewestItems().restore(ring)).isFalse();
    assertThat(backup.restore(ring)).isTrue();
  }
}
