package io.kringle.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Durability;
import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage.Batch;
import io.kringle.replication.Integrity;
import io.kringle.storage.StorageOptions;
import io.kringle.testkit.Await;
import io.kringle.testkit.StepQueue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests when a storage with the durability {@code os} syncs, and what its next start reports. */
final class UnsyncedWritesTest {
  private final StepQueue steps = new StepQueue();
  private final List<String> confirmed = new ArrayList<>();
  private final Semaphore syncs = new Semaphore(0);
  @TempDir Path directory;
  private RocksStorage storage;

  @BeforeEach
  void open() throws IOException {
    open(Durability.OS);
  }

  private void open(Durability durability) throws IOException {
    storage =
        RocksStorage.open(
            directory, new StorageOptions(durability, 0, 0, List.of(RocksMemory.DEFAULT), steps));
  }

  @AfterEach
  void close() {
    syncs.release(100);
    storage.close();
  }

  private void holdSyncs() {
    storage.onSync(nanos -> syncs.acquireUninterruptibly());
  }

  private void commitAhead(String name, boolean requiresSync) {
    Batch batch = storage.batch();
    batch.putMeta(1, Bytes.utf8(name));
    if (requiresSync) {
      batch.requireSync();
    }
    storage.commitAhead(batch, result -> confirmed.add(name));
  }

  private void awaitConfirmed(String... names) throws InterruptedException {
    while (confirmed.size() < names.length) {
      steps.runOne();
    }
    assertThat(confirmed).containsExactly(names);
  }

  @Test
  void onlyABatchThatRequiresASyncAndThoseBehindItWait() throws InterruptedException {
    holdSyncs();
    commitAhead("entry", false);
    commitAhead("vote", true);
    commitAhead("later entry", false);
    steps.run();
    assertThat(confirmed).containsExactly("entry");

    syncs.release(100);

    awaitConfirmed("entry", "vote", "later entry");
  }

  @Test
  void aPlainCommitWaitsForASync() throws InterruptedException {
    storage.commit(storage.batch(), result -> confirmed.add("commit"));

    awaitConfirmed("commit");
    assertThat(storage.syncs()).isPositive();
  }

  @Test
  @Tag("long")
  void anIdleStorageSyncsInTheBackgroundWithoutDelayingWritesOrCountingAsSlow() {
    holdSyncs();
    commitAhead("first", false);
    Await.await().until(syncs::hasQueuedThreads);
    long heldAt = System.nanoTime();
    Await.await().until(() -> System.nanoTime() - heldAt > 1_100_000_000);

    commitAhead("second", false);
    steps.run();

    assertThat(confirmed).containsExactly("first", "second");
    assertThat(storage.slowCommits()).isEmpty();
  }

  @Test
  void closeSyncsAndRemovesTheMarker() {
    commitAhead("entry", false);
    assertThat(directory.resolve(IntegrityMarker.NAME)).exists();

    storage.close();

    assertThat(storage.syncs()).isPositive();
    assertThat(directory.resolve(IntegrityMarker.NAME)).doesNotExist();
  }

  @Test
  void aKilledProcessLosesNothingIfThePageCacheIsKnown() throws IOException {
    byte[] marker = Files.readAllBytes(directory.resolve(IntegrityMarker.NAME));
    storage.close();
    Files.write(directory.resolve(IntegrityMarker.NAME), marker);

    open();

    assertThat(storage.integrity() == Integrity.INTACT)
        .isEqualTo(PageCache.identity(directory).isPresent());
  }

  @ParameterizedTest
  @EnumSource(names = {"OS", "FSYNC"})
  void aPowerFailureIsReportedAtEveryStartUntilItIsRecorded(Durability next) throws IOException {
    storage.close();
    IntegrityMarker.read(directory, Optional.of("an earlier boot")).beginUnsyncedWrites();
    open(next);
    storage.close();
    open(next);
    assertThat(storage.integrity()).isEqualTo(Integrity.TRUNCATED);

    storage.integrityRecorded();

    assertThat(storage.integrity()).isEqualTo(Integrity.INTACT);
    storage.close();
    open(next);
    assertThat(storage.integrity()).isEqualTo(Integrity.INTACT);
  }
}
