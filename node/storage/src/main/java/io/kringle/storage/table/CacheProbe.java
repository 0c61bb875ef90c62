package io.kringle.storage.table;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage.LogEntry;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.replication.Reads;
import io.kringle.replication.StorageReader;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which reads of an operation would have to wait for the disk, in a dry run. A read that
 * misses finds nothing and the run goes on, so that independent misses can be loaded concurrently.
 */
public final class CacheProbe implements StorageReader {
  /** A miss in the key index loads this many keys, because its visitor cannot leave its thread. */
  private static final int KEYS_PER_LOAD = 2_048;

  private final StorageReader cache;
  private final int maxMisses;

  /** Immutable until the first miss, which most dry runs do not have. */
  private List<Reads> misses = List.of();

  private CacheProbe(StorageReader cache, int maxMisses) {
    this.cache = cache;
    this.maxMisses = maxMisses;
  }

  /**
   * Returns the first reads that miss. They hold only immutable values, so any thread may run them.
   *
   * @param cache throws {@link CacheMiss} instead of reading from disk
   */
  public static List<Reads> misses(Reads reads, StorageReader cache, int maxMisses) {
    CacheProbe probe = new CacheProbe(cache, maxMisses);
    reads.from(probe);
    return probe.misses;
  }

  private <T> T probe(Function<StorageReader, T> read, T nothing) {
    if (isFull()) {
      return nothing;
    }
    try {
      return read.apply(cache);
    } catch (CacheMiss miss) {
      missed(disk -> {
        var _ = read.apply(disk);
      });
      return nothing;
    }
  }

  private void missed(Reads read) {
    if (misses.isEmpty()) {
      misses = new ArrayList<>();
    }
    misses.add(read);
  }

  @Override
  public boolean hasMissed() {
    return !misses.isEmpty();
  }

  private boolean isFull() {
    return misses.size() >= maxMisses;
  }

  @Override
  public List<LogEntry> log(long arc, long first, long last, int maxBytes) {
    return probe(reader -> reader.log(arc, first, last, maxBytes), List.of());
  }

  @Override
  public Optional<Bytes> record(Id id, String key) {
    // The most frequent read does without the lambda that probe would allocate.
    try {
      return isFull() ? Optional.empty() : cache.record(id, key);
    } catch (CacheMiss miss) {
      missed(Reads.record(id, key));
      return Optional.empty();
    }
  }

  @Override
  public List<StoredRecord> scan(Arc arc, Optional<RecordKey> after, int maxBytes) {
    return probe(reader -> reader.scan(arc, after, maxBytes), List.of());
  }

  @Override
  public long count(Arc arc) {
    return probe(reader -> reader.count(arc), 0L);
  }

  @Override
  public void index(String prefix, String from, IndexVisitor visitor) {
    index(
        (reader, start, each) -> reader.index(prefix, start == null ? from : start, each), visitor);
  }

  @Override
  public void index(KeyRange range, IndexVisitor visitor) {
    index(
        (reader, start, each) ->
            reader.index(start == null ? range : range.startingAt(start), each),
        visitor);
  }

  /** Visits keys from one of them on, or without one from the beginning. */
  private interface Walk {
    void run(StorageReader reader, @Nullable String start, IndexVisitor visitor);
  }

  private void index(Walk walk, IndexVisitor visitor) {
    if (isFull()) {
      return;
    }
    String[] last = new String[1];
    try {
      walk.run(
          cache,
          null,
          (key, expires) -> {
            last[0] = key;
            return visitor.visit(key, expires) && !isFull();
          });
    } catch (CacheMiss miss) {
      String start = last[0];
      missed(reader -> {
        int[] left = {KEYS_PER_LOAD};
        walk.run(reader, start, (_, _) -> --left[0] > 0);
      });
    }
  }
}
