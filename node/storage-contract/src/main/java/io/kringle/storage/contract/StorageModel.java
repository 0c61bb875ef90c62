package io.kringle.storage.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.ArcStorage.Batch;
import io.kringle.replication.ArcStorage.LogEntry;
import io.kringle.replication.ArcStorage.Meta;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A simple reference implementation of storage, against which randomized tests compare a storage
 * engine. It consists of three sorted maps.
 */
final class StorageModel {
  static final long ARCS = 3;
  private static final int INDEXES = 30;
  private static final int IDS = 24;

  private final long seed;
  private final SplittableRandom random;
  private final TreeMap<Long, Bytes> metas = new TreeMap<>();
  private final List<TreeMap<Long, Bytes>> logs = new ArrayList<>();
  private final TreeMap<RecordKey, Bytes> records =
      new TreeMap<>(Comparator.comparing(RecordKey::id).thenComparing(RecordKey::key));

  StorageModel(long seed) {
    this.seed = seed;
    this.random = new SplittableRandom(seed);
    for (long arc = 0; arc < ARCS; arc++) {
      logs.add(new TreeMap<>());
    }
  }

  /** Applies random batches to the model and the storage, and compares them after each batch. */
  void compareWith(ArcStorage storage, int batches) {
    for (int i = 0; i < batches; i++) {
      Batch batch = storage.batch();
      for (int changes = random.nextInt(12); changes > 0; changes--) {
        change().accept(batch);
      }
      storage.commit(batch, result -> assertThat(result.isOk()).isTrue());
      check(storage, "seed " + seed + ", batch " + i);
    }
  }

  /** Makes a random change to the model, and returns the same change for a batch. */
  private Consumer<Batch> change() {
    long arc = random.nextLong(ARCS);
    long index = random.nextInt(INDEXES);
    RecordKey place = place();
    Bytes value = value();
    switch (random.nextInt(10)) {
      case 0 -> {
        metas.put(arc, value);
        return batch -> batch.putMeta(arc, value);
      }
      case 1 -> {
        metas.remove(arc);
        return batch -> batch.removeMeta(arc);
      }
      case 2, 3, 4 -> {
        logs.get((int) arc).put(index, value);
        return batch -> batch.putLog(arc, index, value);
      }
      case 5 -> {
        long last = index + random.nextInt(5);
        logs.get((int) arc).subMap(index, true, last, true).clear();
        return batch -> batch.removeLog(arc, index, last);
      }
      case 6 -> {
        records.remove(place);
        return batch -> batch.removeRecord(place.id(), place.key());
      }
      case 7 -> {
        Arc range = arc();
        records.keySet().removeIf(key -> range.contains(key.id()));
        return batch -> batch.removeRecords(range);
      }
      default -> {
        records.put(place, value);
        return batch -> batch.putRecord(place.id(), place.key(), value);
      }
    }
  }

  private void check(ArcStorage storage, String when) {
    assertThat(storage.metas()).as(when).isEqualTo(expectedMetas());
    long arc = random.nextLong(ARCS);
    long first = random.nextInt(INDEXES);
    long last = first + random.nextInt(INDEXES);
    int maxBytes = random.nextInt(60);
    assertThat(storage.log(arc, first, last, maxBytes))
        .as(when)
        .isEqualTo(expectedLog(arc, first, last, maxBytes));
    RecordKey place = place();
    assertThat(storage.record(place.id(), place.key()))
        .as(when)
        .isEqualTo(Optional.ofNullable(records.get(place)));
    Arc range = arc();
    Optional<RecordKey> after = random.nextBoolean() ? Optional.of(place()) : Optional.empty();
    int scanBytes = random.nextInt(300);
    assertThat(storage.scan(range, after, scanBytes))
        .as(when)
        .isEqualTo(expectedScan(range, after, scanBytes));
    assertThat(storage.count(range)).as(when).isEqualTo(clockwise(range).size());
  }

  private List<Meta> expectedMetas() {
    return metas.entrySet().stream()
        .map(entry -> new Meta(entry.getKey(), entry.getValue()))
        .toList();
  }

  private List<LogEntry> expectedLog(long arc, long first, long last, int maxBytes) {
    List<LogEntry> expected = new ArrayList<>();
    int sum = 0;
    for (var entry : logs.get((int) arc).subMap(first, true, last, true).entrySet()) {
      sum += entry.getValue().size();
      if (sum > maxBytes && !expected.isEmpty()) {
        break;
      }
      expected.add(new LogEntry(entry.getKey(), entry.getValue()));
    }
    return expected;
  }

  private List<StoredRecord> expectedScan(Arc arc, Optional<RecordKey> after, int maxBytes) {
    List<StoredRecord> expected = new ArrayList<>();
    int sum = 0;
    for (Map.Entry<RecordKey, Bytes> entry : clockwise(arc)) {
      RecordKey place = entry.getKey();
      Bytes record = entry.getValue();
      boolean behind = after.isEmpty() || clockwiseOrder(arc).compare(place, after.get()) > 0;
      if (behind) {
        sum += Id.BYTES + place.key().length() + record.size();
        if (sum > maxBytes && !expected.isEmpty()) {
          break;
        }
        expected.add(new StoredRecord(place.id(), place.key(), record));
      }
    }
    return expected;
  }

  private List<Map.Entry<RecordKey, Bytes>> clockwise(Arc arc) {
    return records.entrySet().stream()
        .filter(entry -> arc.contains(entry.getKey().id()))
        .sorted(Map.Entry.comparingByKey(clockwiseOrder(arc)))
        .toList();
  }

  private static Comparator<RecordKey> clockwiseOrder(Arc arc) {
    return Comparator.<RecordKey, Id>comparing(place -> place.id().minus(arc.from()))
        .thenComparing(RecordKey::key);
  }

  private Arc arc() {
    return new Arc(id(), id());
  }

  private RecordKey place() {
    return new RecordKey(id(), random.nextBoolean() ? "a" : "ab");
  }

  /**
   * Returns one of a few ids, including both ends of the circle, so that keys fall on arc
   * boundaries.
   */
  private Id id() {
    int pick = random.nextInt(IDS);
    return switch (pick) {
      case 0 -> Id.ZERO;
      case 1 -> Id.MAX;
      default -> Id.hash(new byte[] {(byte) pick});
    };
  }

  private Bytes value() {
    byte[] value = new byte[random.nextInt(30)];
    random.nextBytes(value);
    return Bytes.of(value);
  }
}
