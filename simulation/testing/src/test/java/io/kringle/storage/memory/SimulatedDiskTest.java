package io.kringle.storage.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Timer;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.ArcStorage.Batch;
import io.kringle.replication.Reads;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.storage.contract.StorageContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** The contract on a disk of a simulation, and what crashes leave of it. */
final class SimulatedDiskTest extends StorageContract {
  private final SimulatedDisk disk = new SimulatedDisk();
  private final List<Long> delays = new ArrayList<>();
  private long now = 1_000;

  @Override
  protected ArcStorage create() {
    return disk.open(new QueuedWorld());
  }

  @Override
  protected Optional<ArcStorage> reopen() {
    return Optional.of(create());
  }

  private static List<String> commit(ArcStorage storage, String key) {
    List<String> told = new ArrayList<>();
    Batch batch = storage.batch();
    batch.putRecord(Id.MAX, key, bytes("v"));
    storage.commit(batch, result -> told.add(result.isOk() ? "durable" : "failed"));
    return told;
  }

  private static List<Boolean> commitReplayable(ArcStorage storage, String... keys) {
    List<Boolean> results = new ArrayList<>();
    Batch batch = storage.batch();
    List.of(keys).forEach(key -> batch.putRecord(Id.MAX, key, bytes("v")));
    storage.commitReplayable(batch, result -> results.add(result.isOk()));
    return results;
  }

  private List<String> kept() {
    ArcStorage next = create();
    return List.of("1", "2", "3").stream()
        .filter(key -> next.record(Id.MAX, key).isPresent())
        .toList();
  }

  @Test
  void seedDecidesWhetherReadsMissTheCache() {
    Reads read = Reads.record(Id.MAX, "1");
    disk.drawCacheMisses(1, 0);
    ArcStorage inMemory = create();
    assertThat(inMemory.isCached(read)).isTrue();
    inMemory.close();

    disk.drawCacheMisses(3, 0);
    ArcStorage storage = create();
    List<String> loaded = new ArrayList<>();
    assertThat(storage.prefetch(read, 1, () -> loaded.add("1"))).isTrue();
    steps.run();
    read.from(storage);
    assertThat(loaded).containsExactly("1");
    assertThat(disk.blockingReads()).isZero();

    now += Duration.ofMinutes(1).toNanos();
    read.from(storage);
    assertThat(disk.blockingReads()).isEqualTo(1);
  }

  @Test
  void confirmedWritesSurviveCrash() {
    ArcStorage storage = create();
    commit(storage, "1");
    steps.run();
    commit(storage, "2");

    assertThat(storage.record(Id.MAX, "2")).isPresent();
    disk.crash(new SplittableRandom(0));

    assertThat(kept()).contains("1").doesNotContain("3");
  }

  @Test
  void powerCutNeverTakesASequenceNumberThatWasReported() {
    ArcStorage storage = create();
    commit(storage, "1");
    commitReplayable(storage, "2");
    steps.run();
    commitReplayable(storage, "3");
    steps.run();
    long reported = storage.sequence();

    disk.crash(() -> 0L);

    assertThat(disk.cutPower(() -> -1L)).as("the unsynced rows are lost").isPresent();
    assertThat(create().sequence()).isPositive().isGreaterThanOrEqualTo(reported);
  }

  @Test
  void crashLosesSuffixOfPendingBatches() {
    List<List<String>> outcomes = new ArrayList<>();
    for (long seed = 0; seed < 32; seed++) {
      disk.lose();
      ArcStorage storage = create();
      commit(storage, "1");
      commit(storage, "2");
      commit(storage, "3");
      disk.crash(new SplittableRandom(seed));
      outcomes.add(kept());
    }

    assertThat(outcomes)
        .containsOnly(List.of(), List.of("1"), List.of("1", "2"), List.of("1", "2", "3"))
        .contains(List.of(), List.of("1", "2", "3"));
  }

  @Test
  void crashLosesReplayableChangesThatALogHasOvertaken() throws InterruptedException {
    ArcStorage storage = create();
    Batch log = storage.batch();
    log.putLog(1, 1, bytes("entry"));
    storage.commitAhead(log, result -> {});
    commitReplayable(storage, "1");
    storage.commitAhead(storage.batch(), result -> {});
    for (int timers = 0; timers < 3; timers++) {
      steps.runOne();
    }
    assertThat(storage.sequence()).isEqualTo(2);

    disk.crash(() -> 0L);

    assertThat(kept()).isEmpty();
    assertThat(create().log(1, 1, 1, 100)).hasSize(1);
  }

  @Test
  void crashKeepsAnyPartOfAWriteBackButNoLaterCommitWithoutAllOfIt() {
    List<List<String>> outcomes = new ArrayList<>();
    for (long seed = 0; seed < 128; seed++) {
      disk.lose();
      ArcStorage storage = create();
      commitReplayable(storage, "1", "2");
      commit(storage, "3");
      disk.crash(new SplittableRandom(seed));
      outcomes.add(kept());
    }

    assertThat(outcomes)
        .containsOnly(
            List.of(), List.of("1"), List.of("2"), List.of("1", "2"), List.of("1", "2", "3"));
  }

  @Test
  void fullDiskFailsTheWriteBack() {
    ArcStorage storage = create();
    List<Boolean> results = commitReplayable(storage, "1");
    disk.full(true);
    steps.run();

    assertThat(results).containsExactly(false);
    assertThat(storage.failure()).isPresent();
    assertThat(kept()).isEmpty();
  }

  @Test
  void aBatchDoesNotOvertakeASlowerOne() {
    ArcStorage storage = create();
    disk.delay(Duration.ofNanos(500));
    commit(storage, "1");
    now += 100;
    disk.delay(Duration.ofNanos(10));
    commit(storage, "2");

    assertThat(delays).containsExactly(500L, 400L);
  }

  @Test
  void fullDiskRejectsCommitsAndKeepsExistingData() {
    ArcStorage storage = create();
    commit(storage, "1");
    disk.full(true);
    assertThat(disk.takesValues()).isFalse();
    List<String> told = commit(storage, "2");

    assertThat(told).as("at once").containsExactly("failed");
    steps.run();
    assertThat(kept()).containsExactly("1");

    disk.full(false);
    commit(create(), "3");
    steps.run();
    assertThat(kept()).containsExactly("1", "3");
    assertThat(disk.takesValues()).isTrue();
  }

  @Test
  void afterAFailedCommitAllFailUntilItIsOpenedAgain() {
    ArcStorage storage = create();
    disk.full(true);
    commit(storage, "1");
    disk.full(false);
    List<String> told = commit(storage, "2");
    steps.run();

    assertThat(told).containsExactly("failed");
    assertThat(disk.isFaulty()).isTrue();
    assertThat(disk.takesValues()).isFalse();
    assertThat(kept()).isEmpty();
    assertThat(disk.isFaulty()).isFalse();
  }

  @Test
  void recordStaysCorruptUntilOverwritten() {
    ArcStorage storage = create();
    commit(storage, "1");
    steps.run();
    assertThat(disk.isRotten()).isFalse();
    disk.rot(new SplittableRandom(7));
    assertThat(disk.isRotten()).isTrue();

    commit(storage, "1");
    assertThat(disk.isRotten()).isTrue();
    steps.run();
    assertThat(disk.isRotten()).isFalse();
  }

  @Test
  void gracefulCloseKeepsPendingBatches() {
    ArcStorage storage = create();
    commit(storage, "1");
    commit(storage, "2");

    storage.close();

    assertThat(kept()).containsExactly("1", "2");
  }

  @Test
  void aLostDiskIsEmpty() {
    ArcStorage storage = create();
    commit(storage, "1");
    steps.run();

    disk.lose();

    assertThat(kept()).isEmpty();
  }

  @Test
  void restoringCopyDiscardsLaterWrites() {
    ArcStorage storage = create();
    commit(storage, "1");
    steps.run();
    SimulatedDisk.Copy copy = disk.copyWithout(0);
    commit(storage, "2");
    steps.run();

    disk.crash(new SplittableRandom(0));
    disk.putBack(copy);

    assertThat(kept()).containsExactly("1");
    assertThat(create().sequence()).isEqualTo(copy.sequence()).isEqualTo(1);
    assertThat(disk.isWhole()).isFalse();
    disk.lose();
    assertThat(disk.isWhole()).isTrue();
  }

  @Test
  void aCopyMayBeWithoutTheLastBatches() {
    ArcStorage storage = create();
    List.of("1", "2", "3").forEach(key -> commit(storage, key));
    steps.run();

    disk.putBack(disk.copyWithout(2));

    assertThat(kept()).containsExactly("1");
  }

  @Test
  void damagedLogKeepsBatchesBeforeDamage() {
    ArcStorage storage = create();
    commit(storage, "1");
    steps.run();
    assertThat(disk.rotLog(new SplittableRandom(0))).as("a tail is no middle").isFalse();
    List.of("2", "3").forEach(key -> commit(storage, key));
    steps.run();

    assertThat(disk.rotLog(new SplittableRandom(0))).isTrue();
    assertThat(disk.isLogDamaged()).isTrue();
    assertThat(disk.isWhole()).isFalse();
    disk.crash(new SplittableRandom(0));
    disk.dropDamaged();

    assertThat(kept()).doesNotContain("3");
    assertThat(disk.isLogDamaged()).isFalse();
    assertThat(disk.hasForgotten()).isTrue();
  }

  @Test
  void flushClearsLogDamage() {
    ArcStorage storage = create();
    List.of("1", "2", "3").forEach(key -> commit(storage, key));
    steps.run();
    disk.rotLog(new SplittableRandom(0));

    for (int i = 0; i < LoggedTables.MAX_LOG; i++) {
      commit(storage, "3");
    }
    steps.run();

    assertThat(disk.isWhole()).isTrue();
    assertThat(kept()).containsExactly("1", "2", "3");
  }

  /** Timers run when the test runs the steps, in the order in which they were set. */
  private final class QueuedWorld implements World {
    @Override
    public long now() {
      return now;
    }

    @Override
    public long clock() {
      return now;
    }

    @Override
    public long wallClock() {
      return now / 1_000_000;
    }

    @Override
    public RandomGenerator random() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Timer after(Duration delay, Runnable task) {
      delays.add(delay.toNanos());
      boolean[] isCancelled = {false};
      steps.execute(() -> {
        if (!isCancelled[0]) {
          task.run();
        }
      });
      return () -> isCancelled[0] = true;
    }

    @Override
    public boolean send(Peer to, Message message) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void contact(Endpoint to, Message message) {
      throw new UnsupportedOperationException();
    }
  }
}
