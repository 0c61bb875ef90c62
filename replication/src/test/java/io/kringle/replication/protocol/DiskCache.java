package io.kringle.replication.protocol;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage.LogEntry;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.replication.Reads;
import io.kringle.replication.StorageReader;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The cache of a {@link Disk}. It holds all rows, except for those that a test has evicted. */
public final class DiskCache {
  /** The keys of the records, and the log entries, that are only on disk. */
  private final Set<Object> evicted = new HashSet<>();

  public Duration loadTime = Duration.ofMillis(10);
  public Duration backgroundTime = Duration.ofMillis(1);

  /** Whether loaded rows are evicted again at once. */
  boolean isThrashing;

  int loads;
  public int blockingReads;
  private boolean isDryRun;

  record LogRow(long arc, long index) {}

  public void evict(Collection<?> rows) {
    evicted.addAll(rows);
  }

  public void evict(String key) {
    evicted.add(new RecordKey(Id.ofKey(key), key));
  }

  public void read(Object row) {
    if (!isDryRun && evicted.remove(row)) {
      blockingReads++;
    }
  }

  public boolean prefetch(World world, StorageReader disk, Reads reads, Runnable loaded) {
    List<Object> missed = misses(disk, reads);
    if (!missed.isEmpty()) {
      loads++;
      world.after(
          loadTime,
          () -> {
            if (!isThrashing) {
              missed.forEach(evicted::remove);
            }
            loaded.run();
          });
    }
    return !missed.isEmpty();
  }

  /** Reads as another thread would, so that the result is outdated when it arrives. */
  <T> void bypass(World world, Supplier<T> job, Consumer<T> done) {
    loads += evicted.isEmpty() ? 0 : 1;
    isDryRun = true;
    T result = job.get();
    isDryRun = false;
    world.after(backgroundTime, () -> done.accept(result));
  }

  List<Object> misses(StorageReader disk, Reads reads) {
    Probe probe = new Probe(disk);
    if (!evicted.isEmpty()) {
      isDryRun = true;
      reads.from(probe);
      isDryRun = false;
    }
    return probe.missed;
  }

  private final class Probe implements StorageReader {
    private final StorageReader disk;
    private final List<Object> missed = new ArrayList<>();

    Probe(StorageReader disk) {
      this.disk = disk;
    }

    @Override
    public boolean hasMissed() {
      return !missed.isEmpty();
    }

    private boolean areCached(List<?> rows) {
      return !missed.addAll(rows.stream().filter(evicted::contains).toList());
    }

    @Override
    public List<LogEntry> log(long arc, long first, long last, int maxBytes) {
      List<LogEntry> found = disk.log(arc, first, last, maxBytes);
      return areCached(found.stream().map(each -> new LogRow(arc, each.index())).toList())
          ? found
          : List.of();
    }

    @Override
    public Optional<Bytes> record(Id id, String key) {
      return areCached(List.of(new RecordKey(id, key))) ? disk.record(id, key) : Optional.empty();
    }

    @Override
    public List<StoredRecord> scan(Arc arc, Optional<RecordKey> after, int maxBytes) {
      List<StoredRecord> found = disk.scan(arc, after, maxBytes);
      return areCached(found.stream().map(each -> new RecordKey(each.id(), each.key())).toList())
          ? found
          : List.of();
    }

    @Override
    public void index(String prefix, String from, IndexVisitor visitor) {
      disk.index(prefix, from, visitor);
    }

    @Override
    public void index(KeyRange range, IndexVisitor visitor) {
      disk.index(range, visitor);
    }

    @Override
    public long count(Arc arc) {
      return disk.count(arc);
    }
  }
}
