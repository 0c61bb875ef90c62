package io.kringle.storage.memory;

import io.kringle.Durability;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.replication.Integrity;
import io.kringle.replication.Reads;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.StorageReader;
import io.kringle.replication.StorageSpace;
import io.kringle.replication.WritePressure;
import io.kringle.ring.Arc;
import io.kringle.ring.World;
import io.kringle.storage.table.Change;
import io.kringle.storage.table.ChangeBatch;
import io.kringle.storage.table.Done;
import io.kringle.storage.table.Keys;
import io.kringle.storage.table.Row;
import io.kringle.storage.table.Span;
import io.kringle.storage.table.Table;
import io.kringle.storage.table.TableReader;
import io.kringle.storage.table.TableStorage;
import io.kringle.storage.table.WriteLatency;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Simulates the disk of a node across restarts. A batch becomes durable some virtual time after its
 * commit. A crash may lose a suffix of the batches that are not yet durable. Replayable changes are
 * held back, and then written as one batch, of which a crash may keep any part. A {@linkplain
 * #cutPower power cut} also takes batches that were not synced. Not thread-safe.
 *
 * <p>The class reuses package-private parts of the real engines. It is therefore in their package,
 * but in a module that applications do not run with.
 */
public final class SimulatedDisk {
  /** The commit latency of a healthy disk. */
  public static final Duration QUICK = Duration.ofMillis(1);

  private static final int MISS_INTERVAL = 3;
  private static final String NO_SPACE = "no space left on disk";

  /** Replayable changes are held back for this long, or until there are this many. */
  private static final Duration MAX_HOLD = Duration.ofSeconds(1);

  private static final int MAX_HELD_CHANGES = 256;

  /** With {@link Durability#OS}, a written batch is synced after this time at the latest. */
  private static final Duration SYNC_INTERVAL = Duration.ofMillis(500);

  private final Deque<PendingBatch> inFlight = new ArrayDeque<>();
  private LoggedTables durable = new LoggedTables(new Tables());

  /** The last batches of {@link #durable}, which only the operating system has. */
  private final List<PendingBatch> unsynced = new ArrayList<>();

  /** Whether a node has reported unsynced batches as durable, and has not stopped cleanly. */
  private boolean isUnclean;

  private Integrity integrity = Integrity.INTACT;

  /** The storage that the running node has open. */
  private Optional<Tables> opened = Optional.empty();

  private Duration delay = QUICK;
  private boolean full;
  private SpaceLevel spaceLevel = SpaceLevel.OK;
  private StorageSpace space = StorageSpace.Disk.of(SpaceLevel.OK);
  private WritePressure pressure = WritePressure.NONE;

  /** Whether a commit has failed since the disk was opened. All later commits then fail too. */
  private boolean faulty;

  /** The records that have a flipped bit. */
  private final Map<Bytes, Bytes> rotten = new TreeMap<>(Keys.ORDER);

  /** Whether durable data is missing. */
  private boolean forgotten;

  /** Draws the cache misses; empty if all data is in memory. */
  private Optional<RandomGenerator> missRandom = Optional.empty();

  private long blockingReads;

  private record PendingBatch(List<Change> changes, boolean isAtomic, long begunAt) {}

  /** A snapshot of the durable state, like a backup of a node's directory. */
  public static final class Copy {
    private final Tables tables;

    private final long sinceNanos;

    private Copy(Tables tables, long sinceNanos) {
      this.tables = tables;
      this.sinceNanos = sinceNanos;
    }

    /** Returns a time before which the snapshot lacks no commit. */
    public long sinceNanos() {
      return sinceNanos;
    }

    /** Returns the {@link ArcStorage#sequence} of the snapshot. */
    public long sequence() {
      return tables.sequence();
    }
  }

  /**
   * Lets reads miss the cache from the next start on, if the seed of the run is a multiple of
   * three. Misses have a random stream of their own, so they change no other run.
   *
   * @param disk distinguishes the disks of a run
   */
  public void drawCacheMisses(long seed, long disk) {
    if (seed % MISS_INTERVAL == 0) {
      missRandom = Optional.of(new SplittableRandom(new SplittableRandom(seed).nextLong() + disk));
    }
  }

  /** Returns the number of cache misses that would have blocked a real node. */
  public long blockingReads() {
    return blockingReads;
  }

  /** Sets the commit latency. Batches still become durable in order. */
  public void delay(Duration time) {
    delay = time;
  }

  /**
   * Sets whether new commits fail, as on a full disk. After one failure, all commits fail until the
   * disk is reopened.
   */
  public void full(boolean noSpace) {
    full = noSpace;
  }

  /** Returns whether a commit has failed since the disk was opened. */
  public boolean isFaulty() {
    return faulty;
  }

  /** Returns whether the disk has space for new values, and commits succeed. */
  public boolean takesValues() {
    return spaceLevel == SpaceLevel.OK && !full && !faulty;
  }

  /** Sets the reported level of free space. This does not make commits fail. */
  public void spaceLevel(SpaceLevel left) {
    spaceLevel = left;
    space = StorageSpace.Disk.of(left);
  }

  /** Sets the exact space that the disk reports. */
  public void space(StorageSpace left) {
    spaceLevel = left.level();
    space = left;
  }

  /** Sets the reported write pressure, as if flushes or compactions were behind. */
  public void pressure(WritePressure level) {
    pressure = level;
  }

  /** Returns whether the disk reports any write pressure. */
  public boolean isBehind() {
    return pressure != WritePressure.NONE;
  }

  /** Flips one bit of a random record, and returns its key, or empty if there are no records. */
  public Optional<ArcStorage.RecordKey> rot(RandomGenerator random) {
    Tables latest = durable.latest();
    Tables seen = opened.orElse(latest);
    Optional<Bytes> place = seen.anyRecord(random);
    place.ifPresent(key -> {
      Bytes before = seen.get(Table.RECORDS, key).orElseThrow();
      Bytes after = withABitFlipped(before, random.nextInt(before.size() * Byte.SIZE));
      Change change = new Change.Put(Table.RECORDS, key, after);
      rotten.put(key, after);
      seen.apply(List.of(change));
      if (latest.get(Table.RECORDS, key).filter(before::equals).isPresent()) {
        latest.apply(List.of(change));
      }
    });
    return place.map(Keys::recordKey);
  }

  /** Returns whether a record still has a bit that {@link #rot} flipped. */
  public boolean isRotten() {
    rotten
        .entrySet()
        .removeIf(each ->
            !holds(durable.latest(), each) && opened.filter(seen -> holds(seen, each)).isEmpty());
    return !rotten.isEmpty();
  }

  /** Returns whether all durable data can be read as it was written. */
  public boolean isWhole() {
    return !forgotten && !durable.isDamaged() && !isRotten();
  }

  /** Returns whether batches are missing that the node was told were durable. */
  public boolean hasForgotten() {
    return forgotten;
  }

  /** Records that the node has got everything back that its disk had forgotten. */
  public void caughtUp() {
    forgotten = false;
  }

  /** Returns a snapshot of the durable state without the last {@code batches}. */
  public Copy copyWithout(int batches) {
    return new Copy(durable.without(batches), durable.committedAt(batches));
  }

  /** Restores an earlier snapshot. The node must be down. */
  public void putBack(Copy copy) {
    unsynced.clear();
    inFlight.clear();
    durable = new LoggedTables(copy.tables);
    forgotten = true;
  }

  /**
   * Flips one bit in the middle of the write-ahead log, and returns whether the log was long
   * enough. The node notices at its next start, unless the log is flushed first.
   */
  public boolean rotLog(RandomGenerator random) {
    return durable.rot(random);
  }

  /** Returns whether the write-ahead log has a bit that {@link #rotLog} flipped. */
  public boolean isLogDamaged() {
    return durable.isDamaged();
  }

  /** Drops all batches from the damaged one on. */
  public void dropDamaged() {
    putBack(new Copy(durable.beforeDamage(), 0));
    integrity = Integrity.DAMAGED;
  }

  private static Result<Void> noSpace() {
    return Result.failed(Failure.Kind.UNAVAILABLE, NO_SPACE);
  }

  private static boolean holds(Tables tables, Map.Entry<Bytes, Bytes> record) {
    return tables.get(Table.RECORDS, record.getKey()).filter(record.getValue()::equals).isPresent();
  }

  private static Bytes withABitFlipped(Bytes record, int bit) {
    byte[] bytes = record.array().clone();
    bytes[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
    return Bytes.of(bytes);
  }

  /**
   * Opens the disk for one start of a node. Close the result to stop gracefully, or call {@link
   * #crash}.
   */
  public ArcStorage open(World world) {
    return open(world, Durability.FSYNC);
  }

  /** Like {@link #open(World)}; with {@link Durability#OS}, most commits are not synced. */
  public ArcStorage open(World world, Durability durability) {
    unsynced.clear();
    isUnclean = durability == Durability.OS;
    Tables tables = durable.latest().copy();
    faulty = false;
    opened = Optional.of(tables);
    return new Opened(world, tables, durability != Durability.OS);
  }

  /** Simulates a crash. A random prefix of the pending batches becomes durable. */
  public void crash(RandomGenerator random) {
    int made = random.nextInt(inFlight.size() + 1);
    for (int i = 0; i < made; i++) {
      write(inFlight.removeFirst());
    }
    Optional.ofNullable(inFlight.peekFirst()).ifPresent(next -> tear(next, random));
    inFlight.clear();
    opened = Optional.empty();
  }

  private void write(PendingBatch batch) {
    durable.commit(batch.changes(), batch.begunAt());
    unsynced.add(batch);
    // A flush syncs everything.
    unsynced.subList(0, Math.max(0, unsynced.size() - durable.logSize())).clear();
  }

  private void tear(PendingBatch batch, RandomGenerator random) {
    if (!batch.isAtomic()) {
      List<Change> part = batch.changes().stream().filter(any -> random.nextBoolean()).toList();
      write(new PendingBatch(part, false, batch.begunAt()));
    }
  }

  /**
   * Cuts the power of a machine whose node is down. A random suffix of the unsynced batches is
   * lost, and the first of them may be torn.
   *
   * @return when the oldest lost batch was committed, if any is lost
   */
  public OptionalLong cutPower(RandomGenerator random) {
    int kept = random.nextBoolean() ? 0 : random.nextInt(unsynced.size() + 1);
    OptionalLong since = OptionalLong.empty();
    if (kept < unsynced.size()) {
      PendingBatch first = unsynced.get(kept);
      since = OptionalLong.of(first.begunAt());
      durable.dropLast(unsynced.size() - kept);
      unsynced.clear();
      tear(first, random);
    }
    unsynced.clear();
    if (isUnclean) {
      forgotten = true;
      integrity = integrity == Integrity.INTACT ? Integrity.TRUNCATED : integrity;
    }
    return since;
  }

  /** Returns whether a power cut may take batches that the node was told were durable. */
  public boolean isUnclean() {
    return isUnclean;
  }

  /** Erases the disk. The node must be down. */
  public void lose() {
    inFlight.clear();
    rotten.clear();
    unsynced.clear();
    isUnclean = false;
    integrity = Integrity.INTACT;
    durable = new LoggedTables(new Tables());
    forgotten = false;
  }

  /** The view of a running node, which includes its pending batches. */
  final class Opened extends TableStorage {
    private final World world;
    private final Tables tables;
    private final Optional<SimulatedCache> cache;
    private final WriteLatency latency = new WriteLatency();
    private final boolean syncsAll;

    /** The replayable changes that are not written yet, and their callbacks. */
    private List<Change> held = new ArrayList<>();

    private List<Consumer<Result<Void>>> heldCallbacks = new ArrayList<>();
    private Optional<Timer> holdTimer = Optional.empty();

    private Optional<Supplier<Change>> beforeRows = Optional.empty();
    private boolean isSyncScheduled;
    private long lastDue;

    /** As in the real engine, only a commit that was reported as durable advances it. */
    private long sequence = durable.latest().sequence();

    private boolean closed;

    private Opened(World world, Tables tables, boolean syncsAll) {
      this.syncsAll = syncsAll;
      this.world = world;
      this.tables = tables;
      this.lastDue = world.now();
      this.cache = missRandom.map(random -> new SimulatedCache(world, tables, random));
    }

    @Override
    public void commit(Batch batch, Consumer<Result<Void>> callback) {
      writeBack();
      commit(((ChangeBatch) batch).take(), true, callback);
    }

    @Override
    public void commitAhead(Batch batch, Consumer<Result<Void>> callback) {
      ChangeBatch changes = (ChangeBatch) batch;
      changes.checkMayOvertake();
      commit(changes.take(), syncsAll || changes.requiresSync(), callback);
    }

    private void commit(List<Change> changes, boolean syncs, Consumer<Result<Void>> callback) {
      faulty |= full;
      if (faulty) {
        callback.accept(noSpace());
        return;
      }
      makeReadable(changes);
      submit(
          changes,
          true,
          syncs,
          result -> {
            sequence = durable.latest().sequence();
            callback.accept(result);
          });
    }

    @Override
    public void writeBeforeReplayable(long key, Supplier<Bytes> meta) {
      beforeRows = Optional.of(() -> new Change.Put(Table.META, Keys.meta(key), meta.get()));
    }

    @Override
    public void writeReplayableMeta() {
      if (!faulty && !full) {
        beforeRows.ifPresent(meta -> submit(List.of(meta.get()), true, false, result -> {}));
      }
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
    public void commitReplayable(Batch batch, Consumer<Result<Void>> callback) {
      if (faulty || !((ChangeBatch) batch).isReplayable()) {
        commit(batch, callback);
        return;
      }
      List<Change> changes = ((ChangeBatch) batch).take();
      makeReadable(changes);
      for (int i = 0; i < changes.size(); i++) {
        held.add(changes.get(i));
      }
      heldCallbacks.add(callback);
      if (held.size() >= MAX_HELD_CHANGES) {
        writeBack();
      } else if (holdTimer.isEmpty()) {
        holdTimer = Optional.of(world.after(MAX_HOLD, this::writeBack));
      }
    }

    private void makeReadable(List<Change> changes) {
      tables.apply(changes);
      if (cache.isPresent()) {
        cache.get().written(changes);
      }
    }

    private void writeBack() {
      if (heldCallbacks.isEmpty()) {
        return;
      }
      List<Change> changes = held;
      List<Consumer<Result<Void>>> callbacks = heldCallbacks;
      dropHeld();
      faulty |= full;
      if (faulty) {
        world.after(nextDelay(), () -> callbacks.forEach(written -> written.accept(noSpace())));
      } else {
        writeReplayableMeta();
        submit(
            changes, false, false, result -> callbacks.forEach(written -> written.accept(result)));
      }
    }

    private void dropHeld() {
      holdTimer.ifPresent(Timer::cancel);
      holdTimer = Optional.empty();
      held = new ArrayList<>();
      heldCallbacks = new ArrayList<>();
    }

    private void submit(
        List<Change> changes, boolean isAtomic, boolean syncs, Consumer<Result<Void>> callback) {
      inFlight.add(new PendingBatch(changes, isAtomic, world.now()));
      latency.begin(inFlight.getFirst().begunAt());
      world.after(
          nextDelay(),
          () -> {
            write(inFlight.removeFirst());
            if (syncs) {
              unsynced.clear();
            } else if (!syncsAll) {
              scheduleSync();
            }
            latency.end(world.now(), 0);
            if (!inFlight.isEmpty()) {
              latency.begin(inFlight.getFirst().begunAt());
            }
            callback.accept(Done.RESULT);
          });
    }

    private void scheduleSync() {
      if (!isSyncScheduled) {
        isSyncScheduled = true;
        world.after(
            SYNC_INTERVAL,
            () -> {
              isSyncScheduled = false;
              unsynced.clear();
            });
      }
    }

    /** Returns how long a write takes that must not overtake the earlier ones. */
    private Duration nextDelay() {
      lastDue = Math.max(lastDue, world.now() + delay.toNanos());
      return Duration.ofNanos(lastDue - world.now());
    }

    @Override
    public Optional<Duration> slowCommits() {
      return latency.ifSlow(world.now());
    }

    @Override
    public Optional<String> failure() {
      return faulty ? Optional.of(NO_SPACE) : Optional.empty();
    }

    @Override
    public void probe(Consumer<Boolean> isWritable) {
      world.after(delay, () -> isWritable.accept(!full));
    }

    @Override
    public long sequence() {
      return sequence;
    }

    @Override
    public StorageSpace space() {
      return space;
    }

    @Override
    public WritePressure pressure() {
      return pressure;
    }

    @Override
    public View view() {
      View copy = tables.viewOfRecords();
      return new View() {
        @Override
        public List<StoredRecord> scan(Arc arc, Optional<RecordKey> after, int maxBytes) {
          return copy.scan(arc, after, maxBytes);
        }

        @Override
        public <T> void read(Supplier<T> job, Consumer<T> done) {
          deliver(job.get(), done);
        }

        @Override
        public void close() {}
      };
    }

    @Override
    public <T> void read(Function<StorageReader, T> job, Consumer<T> done) {
      TableReader uncached =
          new TableReader() {
            @Override
            protected Optional<Bytes> get(Table table, Bytes key) {
              return tables.get(table, key);
            }

            @Override
            protected void visit(Table table, Span span, Predicate<Row> visitor) {
              tables.visit(table, span, visitor);
            }
          };
      deliver(job.apply(uncached), done);
    }

    /** As from another thread, a result may be outdated when it arrives. */
    private <T> void deliver(T result, Consumer<T> done) {
      world.after(
          cache.map(SimulatedCache::drawLoadTime).orElse(QUICK),
          () -> {
            if (!closed) {
              done.accept(result);
            }
          });
    }

    @Override
    public boolean prefetch(Reads reads, int maxLoads, Runnable loaded) {
      if (cache.isEmpty()) {
        return false;
      }
      List<Reads> misses = cache.get().misses(reads, maxLoads);
      if (!misses.isEmpty()) {
        cache
            .get()
            .load(
                misses,
                () -> {
                  if (!closed) {
                    loaded.run();
                  }
                });
      }
      return !misses.isEmpty();
    }

    @Override
    public boolean isCached(Reads reads) {
      return cache.isEmpty() || cache.get().misses(reads, 1).isEmpty();
    }

    @Override
    protected Optional<Bytes> get(Table table, Bytes key) {
      cache.ifPresent(rows -> rows.use(table, key, this::blocked));
      return tables.get(table, key);
    }

    @Override
    protected void visit(Table table, Span span, Predicate<Row> visitor) {
      if (cache.isEmpty()) {
        tables.visit(table, span, visitor);
        return;
      }
      boolean[] hasMissed = {false};
      tables.visit(
          table,
          span,
          row -> {
            cache.get().use(table, row.key(), () -> hasMissed[0] = true);
            return visitor.test(row);
          });
      if (hasMissed[0]) {
        blocked();
      }
    }

    private void blocked() {
      blockingReads++;
    }

    /** Makes the pending batches durable, because the node's timers no longer run. */
    @Override
    public void close() {
      closed = true;
      inFlight.forEach(SimulatedDisk.this::write);
      if (!held.isEmpty() && !faulty && !full) {
        beforeRows.ifPresent(meta -> durable.commit(List.of(meta.get()), world.now()));
        durable.commit(held, world.now());
      }
      dropHeld();
      inFlight.clear();
      unsynced.clear();
      isUnclean = false;
      opened = Optional.empty();
    }
  }
}
