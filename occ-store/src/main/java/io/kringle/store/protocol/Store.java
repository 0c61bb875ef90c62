package io.kringle.store.protocol;

import static io.kringle.store.protocol.TransactionLimits.invalid;

import io.kringle.IdRange;
import io.kringle.Names;
import io.kringle.ScanOptions;
import io.kringle.StoreEntry;
import io.kringle.StorePage;
import io.kringle.WriteCondition;
import io.kringle.common.Async;
import io.kringle.common.Bytes;
import io.kringle.common.DeferredCalls;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.KeyScan;
import io.kringle.replication.Records;
import io.kringle.replication.Versioned;
import io.kringle.replication.Watch;
import io.kringle.replication.WatchListener;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.ring.Arc;
import io.kringle.ring.World;
import io.kringle.store.StoreConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Implements the key-value store on top of replicated records.
 *
 * <p>Each read and write times out after {@link StoreConfig#timeout}. An update starts no further
 * attempt after {@value #UPDATE_TIMEOUTS} times that, and fails with {@code UNAVAILABLE} without
 * having written. If a write's outcome is unknown, the update fails with {@code OUTCOME_UNKNOWN},
 * because a retry could apply the change twice.
 *
 * <p>Invalid arguments fail with {@code INVALID} or {@code TOO_LARGE}. No callback runs before its
 * call has returned, provided that the records guarantee the same.
 */
public final class Store implements KeyValues {
  /** The timeout of a whole update or transaction, as a multiple of the operation timeout. */
  public static final int UPDATE_TIMEOUTS = 10;

  /** The maximum number of updates in flight; further updates fail with {@code OVERLOADED}. */
  public static final int MAX_UPDATES = 10_000;

  final World world;
  final Records records;
  final Duration timeout;
  final Async<Boolean> format;
  private final int maxValueBytes;
  final KeyQueues<OptimisticUpdate.Known> updates;

  /** Apart from the updates, which would otherwise wait for the other keys of a transaction. */
  final KeyQueues<Void> repetitions;

  public final TransactionLoad transactions = new TransactionLoad();

  private int updatesInFlight;

  /** Creates the store of a ring whose members all have the current format. */
  public Store(World world, Records records, StoreConfig config) {
    this(world, records, config, Async.of(true));
  }

  /** Creates a store; {@code format} is the {@link FormatCheck}. */
  public Store(World world, Records records, StoreConfig config, Async<Boolean> format) {
    this.format = format;
    this.world = world;
    this.records = records;
    DeferredCalls later = new DeferredCalls(world);
    this.updates = new KeyQueues<>(later);
    this.repetitions = new KeyQueues<>(later);
    this.timeout = config.timeout();
    this.maxValueBytes = config.maxValueBytes();
  }

  /** Returns the timeout of a whole update or transaction. */
  Duration timeLimit() {
    return timeout.multipliedBy(UPDATE_TIMEOUTS);
  }

  /** Returns what is left of {@link #timeLimit}; never negative. */
  Duration timeLeft(long startedAt) {
    Duration left = timeLimit().minus(since(startedAt));
    return left.isNegative() ? Duration.ZERO : left;
  }

  Duration since(long nanos) {
    return Duration.ofNanos(world.now() - nanos);
  }

  @Override
  public void get(String key, Consumer<Result<Entry>> done) {
    records.read(key, timeout, read -> done.accept(read.map(found -> entry(key, found))));
  }

  /** Reads a key from any replica, without a majority. The result may be stale. */
  public void getStale(String key, Consumer<Result<Entry>> done) {
    records.readStale(key, timeout, read -> done.accept(read.map(found -> entry(key, found))));
  }

  @Override
  public void put(Write write, Consumer<Result<WriteOutcome>> done) {
    violation(write)
        .ifPresentOrElse(failure -> fail(done, failure), () -> records.write(write, timeout, done));
  }

  /** Checks the value and the condition of a write. {@link Records} checks everything else. */
  Optional<Failure> violation(Write write) {
    int size = write.value().map(Bytes::size).orElse(0);
    if (size > maxValueBytes) {
      String reason =
          "the value for %s has %d bytes; the maximum is %d"
              .formatted(Names.abbreviate(write.key()), size, maxValueBytes);
      return Optional.of(Failure.of(Failure.Kind.TOO_LARGE, reason));
    }
    return write.condition() instanceof WriteCondition.AtVersion at && at.version() < 0
        ? Optional.of(invalid("a version must be at least 0, was " + at.version()))
        : Optional.empty();
  }

  @Override
  public void getAll(List<String> keys, Consumer<Result<List<Result<Entry>>>> done) {
    records.readAll(keys, timeout, read -> done.accept(read.map(all -> entries(keys, all))));
  }

  private static List<Result<Entry>> entries(List<String> keys, List<Result<Versioned>> read) {
    List<Result<Entry>> entries = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      String key = keys.get(i);
      entries.add(read.get(i).map(found -> entry(key, found)));
    }
    return entries;
  }

  @Override
  public void writeAll(List<Write> writes, Consumer<Result<List<Result<WriteOutcome>>>> done) {
    BatchResults.<Write, WriteOutcome>merge(
        world,
        writes,
        write -> violation(write).map(Result::failed),
        (sound, answered) -> records.writeAll(sound, timeout, answered),
        done);
  }

  /**
   * Reads one page of the keys that have a value, in key order. A key that has a value throughout
   * the scan is returned once, however the ring changes.
   *
   * @param keysOnly whether each entry has a value of zero bytes in place of its own
   * @param skipped the ids to leave out
   */
  public void scan(
      ScanOptions options, boolean keysOnly, List<Arc> skipped, Consumer<Result<StorePage>> done) {
    Optional<String> cursor = options.after().flatMap(ScanCursor::parse);
    if (options.after().isPresent() && cursor.isEmpty()) {
      fail(done, invalid("the cursor is not valid; pass the cursor of the previous page"));
    } else if (options.limit() < 1 || options.limit() > KeyScan.MAX_LIMIT) {
      String reason = "the limit of a page must be between 1 and %d, was %d";
      fail(done, invalid(reason.formatted(KeyScan.MAX_LIMIT, options.limit())));
    } else {
      String from =
          cursor
              .filter(key -> KeyScan.ORDER.compare(key, options.from()) > 0)
              .orElse(options.from());
      KeyScan scan = new KeyScan(options.prefix(), from, options.limit(), keysOnly, skipped);
      records.scan(
          scan,
          timeout,
          read -> done.accept(read.map(found -> page(found, ScanCursor::write, skipped))));
    }
  }

  /** Counts the keys that a complete scan of a prefix would return. */
  public void count(String prefix, Consumer<Result<Long>> done) {
    records.count(prefix, "", timeout, done);
  }

  /** Returns the operations on secondary indexes. */
  public StoreIndexes indexes() {
    return new StoreIndexes(records.indexes(), format, timeout);
  }

  static StorePage page(KeyScan.Page found, UnaryOperator<String> cursor, List<Arc> skipped) {
    List<StoreEntry> entries =
        found.records().stream()
            .map(each ->
                new Entry(
                    each.key(),
                    each.version(),
                    Optional.of(each.value()),
                    each.contentType(),
                    each.timeToLive(),
                    each.fence()))
            .map(Entry::toStoreEntry)
            .toList();
    List<IdRange> missing =
        skipped.stream()
            .map(arc -> new IdRange(arc.from().toString(), arc.to().toString()))
            .toList();
    return new StorePage(entries, found.next().map(cursor), missing);
  }

  /**
   * Watches a key or a prefix: reports the current state and then the changes. See {@link
   * Records#watch} for guarantees and limits. Fails with {@code OVERLOADED} or {@code INVALID}.
   */
  public Result<Watch> watch(WatchTarget what, WatchListener listener) {
    return records.watch(what, listener);
  }

  @Override
  public void update(
      String key, AsyncResolver resolver, UpdateOptions options, Consumer<Result<Updated>> done) {
    if (updatesInFlight >= MAX_UPDATES) {
      String reason = MAX_UPDATES + " updates are already in flight; retry later";
      fail(done, Failure.of(Failure.Kind.OVERLOADED, reason));
      return;
    }
    updatesInFlight++;
    Consumer<Result<Updated>> finish =
        result -> {
          updatesInFlight--;
          done.accept(result);
        };
    new OptimisticUpdate(this, key, resolver, options, finish).enqueue();
  }

  @Override
  public <T> void transact(
      TransactionBody<T> body, Consumer<Result<TransactionBody.Committed<T>>> done) {
    if (transactions.running >= TransactionLoad.MAX_RUNNING) {
      String reason =
          TransactionLoad.MAX_RUNNING + " transactions are already running; retry later";
      fail(done, Failure.of(Failure.Kind.OVERLOADED, reason));
    } else {
      new OptimisticTransaction<>(this, body, done).begin();
    }
  }

  private <T> void fail(Consumer<Result<T>> done, Failure failure) {
    world.after(Duration.ZERO, () -> done.accept(Result.failed(failure)));
  }

  static Entry entry(String key, Versioned found) {
    return new Entry(
        key,
        found.version(),
        found.value(),
        found.contentType(),
        found.timeToLive(),
        found.fence());
  }
}
