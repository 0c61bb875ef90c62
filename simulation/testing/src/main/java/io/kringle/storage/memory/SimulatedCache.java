package io.kringle.storage.memory;

import io.kringle.common.Bytes;
import io.kringle.replication.Reads;
import io.kringle.ring.World;
import io.kringle.storage.table.CacheMiss;
import io.kringle.storage.table.CacheProbe;
import io.kringle.storage.table.Change;
import io.kringle.storage.table.Row;
import io.kringle.storage.table.Span;
import io.kringle.storage.table.Table;
import io.kringle.storage.table.TableReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Simulates the block cache of one start of a node. A row, or the absence of a key, is cached for a
 * fixed time after it was last written or read. Loads take a random time and end in any order, and
 * the rows of a few are evicted at once.
 */
final class SimulatedCache {
  private static final long MIN_LIFETIME_NANOS = Duration.ofMillis(100).toNanos();
  private static final int LIFETIME_DOUBLINGS = 6;
  private static final long USUAL_LOAD_NANOS = Duration.ofMillis(2).toNanos();
  private static final long SLOW_LOAD_NANOS = Duration.ofMillis(50).toNanos();

  /** One in this many loads is slow, and one is in vain. */
  private static final int RARE = 32;

  private static final int MAX_ROWS = 100_000;

  private final World world;
  private final Tables tables;
  private final RandomGenerator random;
  private final long lifetimeNanos;
  private final Map<Position, Long> usedAt = new HashMap<>();
  private final TableReader cached =
      new Reader(() -> {
        throw new CacheMiss();
      });
  private final TableReader loading = new Reader(() -> {});

  private record Position(Table table, Bytes key) {}

  SimulatedCache(World world, Tables tables, RandomGenerator random) {
    this.world = world;
    this.tables = tables;
    this.random = random;
    this.lifetimeNanos = MIN_LIFETIME_NANOS << random.nextInt(LIFETIME_DOUBLINGS);
  }

  void written(List<Change> changes) {
    for (Change change : changes) {
      if (change instanceof Change.Put put) {
        use(put.table(), put.key(), () -> {});
      } else if (change instanceof Change.Remove remove) {
        use(remove.table(), remove.key(), () -> {});
      }
    }
  }

  /** Reads a row into the cache, after running {@code onMiss} if it is not there. */
  void use(Table table, Bytes key, Runnable onMiss) {
    Position position = new Position(table, key);
    Long last = usedAt.get(position);
    if (last == null || world.now() - last > lifetimeNanos) {
      onMiss.run();
    }
    if (usedAt.size() >= MAX_ROWS) {
      usedAt.clear();
    }
    usedAt.put(position, world.now());
  }

  List<Reads> misses(Reads reads, int max) {
    return CacheProbe.misses(reads, cached, max);
  }

  Duration drawLoadTime() {
    long max = random.nextInt(RARE) == 0 ? SLOW_LOAD_NANOS : USUAL_LOAD_NANOS;
    return Duration.ofNanos(1 + random.nextLong(max));
  }

  void load(List<Reads> misses, Runnable loaded) {
    boolean isEvicted = random.nextInt(RARE) == 0;
    world.after(
        drawLoadTime(),
        () -> {
          if (!isEvicted) {
            misses.forEach(read -> read.from(loading));
          }
          loaded.run();
        });
  }

  private final class Reader extends TableReader {
    private final Runnable onMiss;

    Reader(Runnable onMiss) {
      this.onMiss = onMiss;
    }

    @Override
    protected Optional<Bytes> get(Table table, Bytes key) {
      use(table, key, onMiss);
      return tables.get(table, key);
    }

    @Override
    protected void visit(Table table, Span span, Predicate<Row> visitor) {
      tables.visit(
          table,
          span,
          row -> {
            use(table, row.key(), onMiss);
            return visitor.test(row);
          });
    }
  }
}
