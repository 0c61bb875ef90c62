package io.kringle.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.kringle.Durability;
import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.storage.StorageOptions;
import io.kringle.storage.table.Change;
import io.kringle.storage.table.Keys;
import io.kringle.storage.table.Table;
import io.kringle.testkit.Await;
import io.kringle.testkit.StepQueue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** Tests when rows that the log could restore reach RocksDB, whose sequence number counts them. */
final class ReplayableCommitTest {
  private final StepQueue steps = new StepQueue();
  private final List<Boolean> results = new ArrayList<>();
  @TempDir Path temporary;
  private RocksStorage storage;

  @BeforeEach
  void open() throws IOException {
    storage =
        RocksStorage.open(
            temporary.resolve("data"),
            new StorageOptions(Durability.OS, 0, 0, List.of(RocksMemory.DEFAULT), steps));
  }

  @AfterEach
  void close() {
    storage.close();
  }

  private void put(int number, int bytes) {
    ArcStorage.Batch batch = storage.batch();
    batch.putRecord(Id.ofKey("k" + number), "k" + number, Bytes.of(new byte[bytes]));
    storage.commitReplayable(batch, result -> results.add(result.isOk()));
  }

  private Optional<Integer> size(int number) {
    return storage.record(Id.ofKey("k" + number), "k" + number).map(Bytes::size);
  }

  private void awaitCallbacks(int count) {
    Await.await()
        .pollInSameThread()
        .until(() -> {
          storage.pressure();
          steps.run();
          return results.size() == count;
        });
  }

  @Test
  @Tag("integration")
  void overwritesStayInMemoryAndAreWrittenOnceWhenIdle() {
    for (int i = 0; i < 30_000; i++) {
      put(i % 10_000, 100);
    }
    assertThat(storage.tables().sequence()).isZero();
    assertThat(storage.storedBytes().orElseThrow()).isGreaterThan(1_000_000);

    awaitCallbacks(30_000);

    assertThat(results).containsOnly(true);
    assertThat(storage.tables().sequence()).isEqualTo(10_000);
  }

  @Test
  void logOvertakesDirtyRowsButAPlainCommitDoesNot() {
    put(1, 100);
    ArcStorage.Batch log = storage.batch();
    log.putLog(1, 1, Bytes.EMPTY);
    storage.commitAhead(log, result -> {});
    assertThat(storage.tables().sequence()).isEqualTo(1);

    storage.commit(storage.batch(), result -> {});
    assertThat(storage.tables().sequence()).isEqualTo(2);
  }

  @Test
  void eachWriteBackFirstWritesItsMetadata() {
    List<Long> rowsBefore = new ArrayList<>();
    storage.writeBeforeReplayable(
        7,
        () -> {
          rowsBefore.add(storage.tables().sequence());
          return Bytes.utf8("meta " + rowsBefore.size());
        });
    put(1, 100);
    assertThat(storage.metas()).isEmpty();
    storage.setShortOfSpace(true);
    awaitCallbacks(1);
    put(2, 100);
    storage.commit(storage.batch(), result -> {});

    assertThat(rowsBefore).containsExactly(0L, 2L);
    assertThat(storage.metas()).containsExactly(new ArcStorage.Meta(7, Bytes.utf8("meta 2")));
  }

  @Test
  void requestsOfOneStepWriteTheMetadataOnceWhileItsRowsStayInMemory() {
    storage.writeBeforeReplayable(7, () -> Bytes.utf8("meta"));
    for (int arc = 0; arc < 3; arc++) {
      put(arc, 100);
      storage.writeReplayableMeta();
    }

    steps.run();

    assertThat(storage.metas()).containsExactly(new ArcStorage.Meta(7, Bytes.utf8("meta")));
    assertThat(storage.tables().sequence()).isEqualTo(1);
  }

  @Test
  void requestedMetadataSharesTheWriteOfTheNextCommit() {
    storage.writeBeforeReplayable(7, () -> Bytes.utf8("meta"));
    put(1, 100);
    storage.writeReplayableMeta();
    assertThat(storage.tables().sequence()).isZero();
    ArcStorage.Batch log = storage.batch();
    log.putLog(1, 1, Bytes.EMPTY);

    storage.commitAhead(log, result -> {});

    assertThat(storage.metas()).containsExactly(new ArcStorage.Meta(7, Bytes.utf8("meta")));
    steps.run();
    assertThat(storage.tables().sequence()).isEqualTo(2);
  }

  @Test
  void tenThousandRecordsOfAKilobyteStayCached() throws RocksDBException {
    storage.setShortOfSpace(true);
    for (int i = 0; i < 10_000; i++) {
      put(i, 1_150);
    }
    awaitCallbacks(10_000);
    for (int i = 0; i < 10_000; i++) {
      assertThat(size(i)).contains(1_150);
    }

    // Only the cache can answer from now on.
    storage
        .tables()
        .write(List.of(new Change.RemoveSpan(Table.RECORDS, Keys.records(Arc.CIRCLE).get(0))));

    for (int i = 0; i < 10_000; i++) {
      assertThat(size(i)).contains(1_150);
    }
  }

  @Test
  void failedWriteBackFailsTheStorageAndViewsStillSeeItsRows() throws IOException {
    // Without its directory RocksDB fails as soon as it has to begin another file.
    Files.move(temporary.resolve("data"), temporary.resolve("gone"));
    int rows = 0;
    while (storage.failure().isEmpty()) {
      assertThat(rows).isLessThan(1_000);
      put(rows++, 512 << 10);
      storage.view().close();
    }
    steps.run();

    assertThat(results).hasSize(rows).endsWith(false);
    try (ArcStorage.View view = storage.view()) {
      assertThat(view.scan(Arc.CIRCLE, Optional.empty(), Integer.MAX_VALUE)).hasSize(rows);
    }
  }

  @Test
  void recordsCannotOvertake() {
    ArcStorage.Batch batch = storage.batch();
    batch.removeKey("key");

    assertThatIllegalArgumentException().isThrownBy(() -> storage.commitAhead(batch, result -> {}));
  }
}
