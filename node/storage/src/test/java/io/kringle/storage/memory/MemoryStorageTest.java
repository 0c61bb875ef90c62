package io.kringle.storage.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.StorageSpace;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.storage.contract.StorageContract;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The contract, kept in memory. */
@Isolated("it reads the memory usage of all storages of the JVM")
final class MemoryStorageTest extends StorageContract {
  @Override
  protected ArcStorage create() {
    return new MemoryStorage(steps, 1L << 40);
  }

  private static long used(ArcStorage storage) {
    return ((StorageSpace.Memory) storage.space()).usedBytes();
  }

  private static void write(ArcStorage storage, int valueBytes) {
    ArcStorage.Batch batch = storage.batch();
    for (int i = 1; i <= 1_000; i++) {
      batch.putRecord(Id.ofKey("k" + i), "k" + i, Bytes.of(new byte[valueBytes]));
      batch.putLog(1, i, Bytes.of(new byte[valueBytes]));
    }
    storage.commit(batch, result -> {});
  }

  @Test
  void usageIncludesTheOverheadOfSmallRowsAndFollowsOverwritesAndRemovals() {
    ArcStorage storage = create();
    long before = used(storage);
    write(storage, 1);
    long small = used(storage);
    assertThat(small - before).isBetween(200_000L, 300_000L);

    write(storage, 101);
    assertThat(used(storage)).isEqualTo(small + 200_000);
    // A lookup builds the hash index, with which an overwrite takes another path.
    assertThat(storage.record(Id.ofKey("k1"), "k1")).isPresent();
    write(storage, 1);
    assertThat(used(storage)).isEqualTo(small);

    ArcStorage.Batch batch = storage.batch();
    batch.removeRecord(Id.ofKey("k1"), "k1");
    batch.removeRecords(Arc.CIRCLE);
    batch.removeLog(1, 1, Integer.MAX_VALUE);
    storage.commit(batch, result -> {});
    assertThat(used(storage)).isEqualTo(before);
  }
}
