package io.kringle.storage;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.StorageSpace;
import io.kringle.ring.Bytes;
import io.kringle.ring.Failure;
import io.kringle.ring.Result;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The disk of a simulated node, over all lives of the node. A batch is durable some virtual time
 * after its commit; what is not durable when the node dies may be lost, from some batch on. Not
 * thread-safe.
 *
 * <p>It is made of the parts of Kringle's own engines, which only their package sees. So it is in
 * that package, but in a module that applications do not run with.
 */
public final class SimulatedDisk {
  /** How long a batch takes on a healthy disk. */
  public static final Duration QUICK = Duration.ofMillis(1);

  private final Deque<List<Change>> inFlight = new ArrayDeque<>();
  private LoggedTables durable = new LoggedTables(new Tables());

  /** As the present life of the node sees it. */
  private Optional<Tables> opened = Optional.empty();

  private Duration delay = QUICK;
  private boolean full;
  private SpaceLevel room = SpaceLevel.OK;

  /** Whether a commit of the present life has failed; so do all that follow. */
  private boolean faulty;

  /** Records with a flipped bit, by their places. */
  private final Map<Bytes, Bytes> rotten = new TreeMap<>(Keys.ORDER);

  /** Whether something that was durable on it is missing. */
  private boolean forgotten;

  /** What was durable at some moment, as a copy of a node's directory has it. */
  public static final class Copy {
    private final Tables tables;

    private Copy(Tables tables) {
      this.tables = tables;
    }

    /** {@link ArcStorage#sequence} of that moment. */
    public long sequence() {
      return tables.sequence();
    }
  }

  /** How long a batch takes from now on; batches still become durable in their order. */
  public void delay(Duration time) {
    delay = time;
  }

  /**
   * Whether commits fail from now on, as on a disk without space; what is under way is not. Once
   * one has failed, all of this life do: the way back is to open the disk again.
   */
  public void full(boolean noSpace) {
    full = noSpace;
  }

  /** Whether a commit of the present life has failed. */
  public boolean isFaulty() {
    return faulty;
  }

  /** Whether it has room for new values, and no commit fails. */
  public boolean takesValues() {
    return room == SpaceLevel.OK && !full && !faulty;
  }

  /** Sets the room that it reports; this makes no commit fail. */
  public void room(SpaceLevel left) {
    room = left;
  }

  /**
   * Flips one bit of one record.
   *
   * @return where; empty if there is no record
   */
  public Optional<ArcStorage.RecordKey> rot(RandomGenerator random) {
    Tables latest = durable.latest();
    Tables seen = opened.orElse(latest);
    Optional<Bytes> place = seen.anyRecord(random);
    place.ifPresent(
        key -> {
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

  /** Whether any record still has a bit that {@link #rot} has flipped. */
  public boolean isRotten() {
    rotten
        .entrySet()
        .removeIf(
            each ->
                !holds(durable.latest(), each)
                    && opened.filter(seen -> holds(seen, each)).isEmpty());
    return !rotten.isEmpty();
  }

  /** Whether everything that was ever durable on it can be read, as it was written. */
  public boolean isWhole() {
    return !forgotten && !durable.isDamaged() && !isRotten();
  }

  /** Whether something that was durable on it is missing, since it was put back. */
  public boolean hasForgotten() {
    return forgotten;
  }

  /** A copy of what is durable, but for the last few batches. */
  public Copy copyWithout(int batches) {
    return new Copy(durable.without(batches));
  }

  /** Replaces the contents by an earlier copy. To be called between two lives of the node. */
  public void putBack(Copy copy) {
    inFlight.clear();
    durable = new LoggedTables(copy.tables);
    forgotten = true;
  }

  /**
   * Flips one bit in the middle of the write-ahead log. The present life of the node does not
   * notice; the next one does, unless the log was flushed before.
   *
   * @return whether there is a middle
   */
  public boolean rotLog(RandomGenerator random) {
    return durable.rot(random);
  }

  /** Whether the write-ahead log has a bit that {@link #rotLog} has flipped. */
  public boolean isLogDamaged() {
    return durable.isDamaged();
  }

  /** Drops all batches from the damaged one on. */
  public void dropDamaged() {
    putBack(new Copy(durable.beforeDamage()));
  }

  /** Metadata of all arcs, as far as it can be read whatever is damaged. */
  public List<ArcStorage.Meta> remainingMetas() {
    List<ArcStorage.Meta> metas = new ArrayList<>();
    durable
        .latest()
        .visit(
            Table.META,
            Keys.metas(),
            row -> metas.add(new ArcStorage.Meta(Keys.arcOf(row.key()), row.value())));
    return metas;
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
   * Opens it for one life of a node. That life ends in order by closing what this returns, and else
   * by {@link #crash}.
   */
  public ArcStorage open(World world) {
    Tables tables = durable.latest().copy();
    faulty = false;
    opened = Optional.of(tables);
    return new Opened(world, tables);
  }

  /** The node has died; of the batches under way the first few may have made it. */
  public void crash(RandomGenerator random) {
    int made = random.nextInt(inFlight.size() + 1);
    for (int i = 0; i < made; i++) {
      durable.commit(inFlight.removeFirst());
    }
    inFlight.clear();
    opened = Optional.empty();
  }

  /** Removes all contents. To be called between two lives of the node. */
  public void lose() {
    inFlight.clear();
    rotten.clear();
    durable = new LoggedTables(new Tables());
    forgotten = false;
  }

  /** The disk as one life of the node sees it: with what is under way. */
  final class Opened extends TableStorage {
    private final World world;
    private final Tables tables;
    private long lastDue;

    private Opened(World world, Tables tables) {
      this.world = world;
      this.tables = tables;
      this.lastDue = world.now();
    }

    @Override
    public void commit(Batch batch, Consumer<Result<Void>> told) {
      List<Change> changes = ((ChangeBatch) batch).take();
      faulty |= full;
      if (faulty) {
        told.accept(Result.failed(Failure.Kind.UNAVAILABLE, "no space left on disk"));
        return;
      }
      tables.commit(changes);
      inFlight.add(changes);
      lastDue = Math.max(lastDue, world.now() + delay.toNanos());
      world.after(
          Duration.ofNanos(lastDue - world.now()),
          () -> {
            durable.commit(inFlight.removeFirst());
            told.accept(Done.RESULT);
          });
    }

    @Override
    public long sequence() {
      return durable.latest().sequence();
    }

    @Override
    public StorageSpace space() {
      return StorageSpace.Disk.of(room);
    }

    @Override
    public View view() {
      return tables.viewOfRecords();
    }

    @Override
    Optional<Bytes> get(Table table, Bytes key) {
      return tables.get(table, key);
    }

    @Override
    void visit(Table table, Span span, RowVisitor visitor) {
      tables.visit(table, span, visitor);
    }

    /** What is under way becomes durable. The timers of this life do not run any more. */
    @Override
    public void close() {
      inFlight.forEach(durable::commit);
      inFlight.clear();
      opened = Optional.empty();
    }
  }
}
