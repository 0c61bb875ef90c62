package io.kringle.replication.protocol;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Integrity;
import io.kringle.replication.KeyScan;
import io.kringle.replication.Reads;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.StorageReader;
import io.kringle.replication.StorageSpace;
import io.kringle.replication.WritePressure;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** A disk in memory: what is not flushed when its node dies may be lost, from some batch on. */
public final class Disk {
  private static final Comparator<ArcStorage.RecordKey> ORDER =
      Comparator.comparing(ArcStorage.RecordKey::id)
          .thenComparing(ArcStorage.RecordKey::key, KeyScan.ORDER);

  public final DiskCache cache = new DiskCache();
  private Tables flushed = new Tables();
  private Deque<Changes> unflushed = new ArrayDeque<>();
  private boolean failing;
  private boolean storesPositions = true;
  private boolean reportsSize;

  private Integrity integrity = Integrity.INTACT;
  private SpaceLevel level = SpaceLevel.OK;
  private WritePressure pressure = WritePressure.NONE;
  private long limitBytes;
  private Duration flushTime = Duration.ofMillis(1);
  private Optional<Tables> opened = Optional.empty();
  private long reads;
  private long rows;
  private long requiredSyncs;

  /** How long a batch takes to become durable from now on. */
  public void flushesIn(Duration time) {
    flushTime = time;
  }

  /** How much it takes from now on. */
  public void level(SpaceLevel left) {
    level = left;
  }

  void pressure(WritePressure reported) {
    pressure = reported;
  }

  /** Returns the size of the records and logs. */
  public long bytes() {
    return opened.orElseThrow().bytes();
  }

  /** Measures the records and logs against a limit from now on, as the memory engine does. */
  public void limit(long bytes) {
    limitBytes = bytes;
  }

  void reportSize() {
    reportsSize = true;
  }

  /** Every commit from now on fails. */
  void fail() {
    failing = true;
  }

  /** What would be left of it now. */
  Disk copy() {
    Disk copy = new Disk();
    copy.flushed = flushed.copy();

    return copy;
  }

  /** Leaves out the metadata that precedes replayable changes. */
  Disk withoutPositions() {
    storesPositions = false;
    return this;
  }

  /** Makes the next start report a loss. */
  Disk reporting(Integrity loss) {
    integrity = loss;
    return this;
  }

  /** Opens it for one life of a node. */
  public ArcStorage open(World world) {
    Tables tables = flushed.copy();
    opened = Optional.of(tables);
    return new Engine(world, tables);
  }

  /** Removes all records and log entries from the cache. */
  void evictAll() {
    Tables tables = opened.orElseThrow();
    cache.evict(tables.records.keySet());
    tables.logs.forEach((arc, log) ->
        cache.evict(log.keySet().stream().map(index -> new DiskCache.LogRow(arc, index)).toList()));
  }

  /** One bit of a record is not what it was. */
  public void rot(String key) {
    ArcStorage.RecordKey position = StorageKeys.of(key);
    for (Tables tables : List.of(flushed, opened.orElseThrow())) {
      tables.records.computeIfPresent(position, (each, record) -> withABitFlipped(record));
    }
  }

  private static Bytes withABitFlipped(Bytes record) {
    byte[] bytes = record.array().clone();
    bytes[bytes.length / 2] ^= 4;
    return Bytes.of(bytes);
  }

  /** A record is lost, with nothing to show for it. */
  public void forget(String key) {
    ArcStorage.RecordKey position = StorageKeys.of(key);
    for (Tables tables : List.of(flushed, opened.orElseThrow())) {
      tables.records.remove(position);
    }
  }

  /** How many records there are, ledgers and items included. */
  public int records() {
    return opened.orElseThrow().records.size();
  }

  /** How often a record was looked up so far, ledgers and items included. */
  public long reads() {
    return reads;
  }

  /** Returns the total number of records and index keys read. */
  public long rowsRead() {
    return reads + rows;
  }

  /** Returns the number of writes to the key index since the disk was opened. */
  public long keyWrites() {
    return opened.orElseThrow().keyWrites;
  }

  /** Returns how many batches have required a sync since the last call. */
  long takeRequiredSyncs() {
    long count = requiredSyncs;
    requiredSyncs = 0;
    return count;
  }

  /** The key index, without its marker. */
  public List<String> keys() {
    return opened.orElseThrow().keys.keySet().stream()
        .filter(key -> !StorageKeys.isReserved(key))
        .toList();
  }

  /** The node dies; the first few unflushed batches may have made it. */
  void crash(RandomGenerator random) {
    int kept = random.nextInt(unflushed.size() + 1);
    for (int i = 0; i < kept; i++) {
      unflushed.removeFirst().apply(flushed);
    }
    unflushed = new ArrayDeque<>();
  }

  private static final class Tables {
    final TreeMap<Long, Bytes> metas = new TreeMap<>();
    final TreeMap<Long, TreeMap<Long, Bytes>> logs = new TreeMap<>();
    final TreeMap<ArcStorage.RecordKey, Bytes> records = new TreeMap<>(ORDER);
    final TreeMap<String, Long> keys = new TreeMap<>(KeyScan.ORDER);
    long sequence;
    long keyWrites;

    long bytes() {
      return Stream.concat(
              records.values().stream(),
              logs.values().stream().flatMap(log -> log.values().stream()))
          .mapToLong(Bytes::size)
          .sum();
    }

    Tables copy() {
      Tables copy = new Tables();
      copy.sequence = sequence;
      copy.metas.putAll(metas);
      logs.forEach((arc, log) -> copy.logs.put(arc, new TreeMap<>(log)));
      copy.records.putAll(records);
      copy.keys.putAll(keys);
      return copy;
    }
  }

  private static final class Changes implements ArcStorage.Batch {
    private final List<Consumer<Tables>> changes = new ArrayList<>();
    private boolean requiresSync;

    void apply(Tables tables) {
      tables.sequence++;
      changes.forEach(change -> change.accept(tables));
    }

    @Override
    public void requireSync() {
      requiresSync = true;
    }

    @Override
    public void putMeta(long arc, Bytes meta) {
      changes.add(tables -> tables.metas.put(arc, meta));
    }

    @Override
    public void removeMeta(long arc) {
      changes.add(tables -> tables.metas.remove(arc));
    }

    @Override
    public void putLog(long arc, long index, Bytes entry) {
      changes.add(
          tables -> tables.logs.computeIfAbsent(arc, key -> new TreeMap<>()).put(index, entry));
    }

    @Override
    public void removeLog(long arc, long first, long last) {
      changes.add(tables ->
          tables
              .logs
              .computeIfAbsent(arc, key -> new TreeMap<>())
              .subMap(first, true, last, true)
              .clear());
    }

    @Override
    public void putRecord(Id id, String key, Bytes record) {
      changes.add(tables -> tables.records.put(new ArcStorage.RecordKey(id, key), record));
    }

    @Override
    public void removeRecord(Id id, String key) {
      changes.add(tables -> tables.records.remove(new ArcStorage.RecordKey(id, key)));
    }

    @Override
    public void removeRecords(Arc arc) {
      changes.add(tables -> tables.records.keySet().removeIf(key -> arc.contains(key.id())));
    }

    @Override
    public void putKey(String key, long expires) {
      changes.add(tables -> {
        tables.keys.put(key, expires);
        tables.keyWrites++;
      });
    }

    @Override
    public void removeKey(String key) {
      changes.add(tables -> {
        tables.keys.remove(key);
        tables.keyWrites++;
      });
    }
  }

  private final class Engine implements ArcStorage {
    private final World world;
    private final Tables tables;

    /** Adds the metadata that precedes replayable changes. */
    private Consumer<Batch> describeRows = batch -> {};

    Engine(World world, Tables tables) {
      this.world = world;
      this.tables = tables;
    }

    @Override
    public Batch batch() {
      return new Changes();
    }

    @Override
    public void commit(Batch batch, Consumer<Result<Void>> durable) {
      if (failing) {
        durable.accept(Result.failed(Failure.Kind.UNAVAILABLE, "no space left"));
        return;
      }
      Changes ours = (Changes) batch;
      ours.apply(tables);
      requiredSyncs += ours.requiresSync ? 1 : 0;
      unflushed.add(ours);
      world.after(
          flushTime,
          () -> {
            unflushed.removeFirst().apply(flushed);
            durable.accept(Result.ok(null));
          });
    }

    @Override
    public boolean prefetch(Reads dryRun, int maxLoads, Runnable loaded) {
      return cache.prefetch(world, this, dryRun, loaded);
    }

    @Override
    public <T> void read(Function<StorageReader, T> job, Consumer<T> done) {
      cache.bypass(world, () -> job.apply(this), done);
    }

    @Override
    public boolean isCached(Reads dryRun) {
      return cache.misses(this, dryRun).isEmpty();
    }

    @Override
    public void writeBeforeReplayable(long key, Supplier<Bytes> meta) {
      if (storesPositions) {
        describeRows = batch -> batch.putMeta(key, meta.get());
      }
    }

    /** As in a write-ahead log, a crash keeps no metadata that is newer than a batch it loses. */
    @Override
    public void commitReplayable(Batch batch, Consumer<Result<Void>> durable) {
      describeRows.accept(batch);
      commit(batch, durable);
    }

    @Override
    public Integrity integrity() {
      return integrity;
    }

    @Override
    public void integrityRecorded() {
      integrity = Integrity.INTACT;
    }

    @Override
    public List<Meta> metas() {
      return tables.metas.entrySet().stream().map(e -> new Meta(e.getKey(), e.getValue())).toList();
    }

    @Override
    public List<LogEntry> log(long arc, long first, long last, int maxBytes) {
      List<LogEntry> found = new ArrayList<>();
      int bytes = 0;
      TreeMap<Long, Bytes> log = tables.logs.getOrDefault(arc, new TreeMap<>());
      for (Map.Entry<Long, Bytes> each : log.subMap(first, true, last, true).entrySet()) {
        if (!found.isEmpty() && bytes + each.getValue().size() > maxBytes) {
          break;
        }
        bytes += each.getValue().size();
        cache.read(new DiskCache.LogRow(arc, each.getKey()));
        found.add(new LogEntry(each.getKey(), each.getValue()));
      }
      return found;
    }

    @Override
    public Optional<Bytes> record(Id id, String key) {
      reads++;
      cache.read(new RecordKey(id, key));
      return Optional.ofNullable(tables.records.get(new RecordKey(id, key)));
    }

    @Override
    public List<StoredRecord> scan(Arc arc, Optional<RecordKey> after, int maxBytes) {
      List<Map.Entry<RecordKey, Bytes>> all = new ArrayList<>();
      for (Map.Entry<RecordKey, Bytes> each : tables.records.entrySet()) {
        if (arc.contains(each.getKey().id())) {
          all.add(each);
        }
      }
      Comparator<RecordKey> clockwise =
          Comparator.<RecordKey, Id>comparing(key -> key.id().minus(arc.from()))
              .thenComparing(RecordKey::key, KeyScan.ORDER);
      all.sort(Map.Entry.comparingByKey(clockwise));
      List<StoredRecord> found = new ArrayList<>();
      int bytes = 0;
      for (Map.Entry<RecordKey, Bytes> each : all) {
        if (after.isPresent() && clockwise.compare(each.getKey(), after.get()) <= 0) {
          continue;
        }
        if (!found.isEmpty() && bytes + each.getValue().size() > maxBytes) {
          break;
        }
        bytes += each.getValue().size();
        cache.read(each.getKey());
        found.add(new StoredRecord(each.getKey().id(), each.getKey().key(), each.getValue()));
      }
      rows += found.size();
      return found;
    }

    @Override
    public void index(KeyRange range, IndexVisitor visitor) {
      var keys =
          range.isDescending() ? tables.keys.descendingKeySet() : tables.keys.navigableKeySet();
      for (String key : keys.stream().filter(range::contains).toList()) {
        rows++;
        if (!visitor.visit(key, tables.keys.getOrDefault(key, 0L))) {
          return;
        }
      }
    }

    @Override
    public void index(String prefix, String from, IndexVisitor visitor) {
      for (String key :
          tables
              .keys
              .navigableKeySet()
              .tailSet(KeyScan.ORDER.compare(prefix, from) < 0 ? from : prefix)) {
        rows++;
        if (!key.startsWith(prefix) || !visitor.visit(key, tables.keys.getOrDefault(key, 0L))) {
          return;
        }
      }
    }

    @Override
    public long sequence() {
      return flushed.sequence;
    }

    @Override
    public StorageSpace space() {
      return limitBytes == 0
          ? StorageSpace.Disk.of(level)
          : new StorageSpace.Memory(tables.bytes(), limitBytes, limitBytes * 5 / 4);
    }

    @Override
    public OptionalLong storedBytes() {
      return reportsSize ? OptionalLong.of(tables.bytes()) : OptionalLong.empty();
    }

    @Override
    public WritePressure pressure() {
      return pressure;
    }

    @Override
    public View view() {
      Tables then = new Tables();
      then.records.putAll(tables.records);
      Engine past = new Engine(world, then);
      return new View() {
        @Override
        public List<StoredRecord> scan(Arc arc, Optional<RecordKey> after, int maxBytes) {
          return past.scan(arc, after, maxBytes);
        }

        @Override
        public <T> void read(Supplier<T> job, Consumer<T> done) {
          cache.bypass(world, job, done);
        }

        @Override
        public void close() {}
      };
    }

    @Override
    public long count(Arc arc) {
      return tables.records.keySet().stream().filter(key -> arc.contains(key.id())).count();
    }

    @Override
    public void close() {}
  }
}
