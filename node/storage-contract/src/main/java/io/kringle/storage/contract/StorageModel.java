package io.kringle.storage.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.ArcStorage.Batch;
import io.kringle.replication.ArcStorage.LogEntry;
import io.kringle.replication.ArcStorage.Meta;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.replication.Reads;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.testkit.StepQueue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * A simple reference implementation of storage, against which randomized tests compare a storage
 * engine. It consists of sorted collections.
 */
final class StorageModel {
  static final long ARCS = 3;
  private static final int INDEXES = 30;
  private static final int IDS = 24;

  /** The kinds of changes: those of logs and metadata, the replayable ones, and one more. */
  private static final int LOG_KINDS = 6;

  private static final int REPLAYABLE_KINDS = 6;

  private final long seed;
  private final SplittableRandom random;
  private final TreeMap<Long, Bytes> metas = new TreeMap<>();
  private final List<TreeMap<Long, Bytes>> logs = new ArrayList<>();
  private final TreeMap<RecordKey, Bytes> records =
      new TreeMap<>(Comparator.comparing(RecordKey::id).thenComparing(RecordKey::key));

  private final TreeSet<String> keys = new TreeSet<>();
  private int replayableCommits;
  private int writtenCommits;

  StorageModel(long seed) {
    this.seed = seed;
    this.random = new SplittableRandom(seed);
    for (long arc = 0; arc < ARCS; arc++) {
      logs.add(new TreeMap<>());
    }
  }

  /** Applies random batches to the model and the storage, and compares them after each batch. */
  void compareWith(ArcStorage storage, StepQueue steps, int batches) {
    for (int i = 0; i < batches; i++) {
      String when = "seed " + seed + ", batch " + i;
      if (random.nextInt(20) == 0) {
        List<StoredRecord> before = allRecords();
        try (ArcStorage.View view = storage.view()) {
          commit(storage);
          assertThat(view.scan(Arc.CIRCLE, Optional.empty(), Integer.MAX_VALUE))
              .as(when)
              .isEqualTo(before);
        }
      } else {
        commit(storage);
      }
      // An engine that is short of space may write its replayable changes early.
      storage.setShortOfSpace(random.nextInt(4) == 0);
      storage.pressure();
      check(storage, when);
      if (random.nextInt(3) == 0) {
        steps.run();
      }
    }
    steps.run();
  }

  /** Compares all records and keys, and a sample of the rest. */
  void checkAll(ArcStorage storage) {
    String when = "seed " + seed + ", at the end";
    assertThat(storage.scan(Arc.CIRCLE, Optional.empty(), Integer.MAX_VALUE))
        .as(when)
        .isEqualTo(allRecords());
    checkKeys(storage, "", Integer.MAX_VALUE, when);
    check(storage, when);
  }

  private void commit(ArcStorage storage) {
    switch (random.nextInt(10)) {
      case 0 ->
          storage.commit(
              batch(storage, 0, LOG_KINDS + REPLAYABLE_KINDS + 1),
              result -> assertThat(result.isOk()).isTrue());
      case 1, 2, 3 ->
          storage.commitAhead(
              batch(storage, 0, LOG_KINDS), result -> assertThat(result.isOk()).isTrue());
      default -> {
        int number = replayableCommits++;
        storage.commitReplayable(
            batch(storage, LOG_KINDS, REPLAYABLE_KINDS),
            result -> {
              assertThat(result.isOk()).isTrue();
              assertThat(writtenCommits++).as("seed %s", seed).isEqualTo(number);
            });
      }
    }
  }

  private Batch batch(ArcStorage storage, int firstKind, int kinds) {
    Batch batch = storage.batch();
    for (int changes = random.nextInt(12); changes > 0; changes--) {
      change(firstKind + random.nextInt(kinds)).accept(batch);
    }
    return batch;
  }

  /** Makes a random change to the model, and returns the same change for a batch. */
  private Consumer<Batch> change(int kind) {
    long arc = random.nextLong(ARCS);
    long index = random.nextInt(INDEXES);
    RecordKey place = place();
    Bytes value = value();
    String indexed = key();
    return switch (kind) {
      case 0 -> {
        metas.put(arc, value);
        yield batch -> batch.putMeta(arc, value);
      }
      case 1 -> {
        metas.remove(arc);
        yield batch -> batch.removeMeta(arc);
      }
      case 2, 3, 4 -> {
        logs.get((int) arc).put(index, value);
        yield batch -> batch.putLog(arc, index, value);
      }
      case 5 -> {
        long last = index + random.nextInt(5);
        logs.get((int) arc).subMap(index, true, last, true).clear();
        yield batch -> batch.removeLog(arc, index, last);
      }
      case 6 -> {
        records.remove(place);
        yield batch -> batch.removeRecord(place.id(), place.key());
      }
      case 7 -> {
        keys.add(indexed);
        yield batch -> batch.putKey(indexed, 0);
      }
      case 8 -> {
        keys.remove(indexed);
        yield batch -> batch.removeKey(indexed);
      }
      case LOG_KINDS + REPLAYABLE_KINDS -> {
        Arc range = arc();
        records.keySet().removeIf(key -> range.contains(key.id()));
        yield batch -> batch.removeRecords(range);
      }
      default -> {
        records.put(place, value);
        yield batch -> batch.putRecord(place.id(), place.key(), value);
      }
    };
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
    storage.prefetch(Reads.record(place.id(), place.key()), 1, () -> {});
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
    checkKeys(storage, key(), 1 + random.nextInt(IDS), when);
  }

  private void checkKeys(ArcStorage storage, String from, int limit, String when) {
    List<String> found = new ArrayList<>();
    storage.keys("", from, key -> found.add(key) && found.size() < limit);
    assertThat(found).as(when).isEqualTo(keys.tailSet(from).stream().limit(limit).toList());
  }

  private List<StoredRecord> allRecords() {
    return expectedScan(Arc.CIRCLE, Optional.empty(), Integer.MAX_VALUE);
  }

  private String key() {
    return "k" + random.nextInt(IDS);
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
