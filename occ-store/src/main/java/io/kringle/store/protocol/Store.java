package io.kringle.store.protocol;

import io.kringle.ScanOptions;
import io.kringle.common.DeferredCalls;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.KeyScan;
import io.kringle.replication.Records;
import io.kringle.replication.Versioned;
import io.kringle.replication.Watch;
import io.kringle.replication.WatchListener;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.ring.Arc;
import io.kringle.ring.World;
import io.kringle.store.StoreConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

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
  /** The timeout of a whole update, as a multiple of the operation timeout. */
  public static final int UPDATE_TIMEOUTS = 10;

  /** The maximum number of updates in flight; further updates fail with {@code OVERLOADED}. */
  public static final int MAX_UPDATES = 10_000;

  final World world;
  final Records records;
  final Duration timeout;
  final StoreLimits limits;
  final UpdateQueues queues = new UpdateQueues();
  final DeferredCalls later;

  private int updatesInFlight;

  public Store(World world, Records records, StoreConfig config) {
    this.world = world;
    this.records = records;
    this.later = new DeferredCalls(world);
    this.timeout = config.timeout();
    this.limits = new StoreLimits(config);
  }

  @Override
  public void get(String key, Consumer<Result<Entry>> done) {
    records.read(key, timeout, read -> done.accept(read.map(found -> entry(key, found))));
  }

  @Override
  public void getStale(String key, Consumer<Result<Entry>> done) {
    records.readStale(key, timeout, read -> done.accept(read.map(found -> entry(key, found))));
  }

  @Override
  public void put(Write write, Consumer<Result<WriteOutcome>> done) {
    if (passes(limits.ofWrite(write), done)) {
      records.write(write, timeout, done);
    }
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
    new BatchResults<Write, WriteOutcome>(
            writes, write -> limits.ofWrite(write).map(Result::failed))
        .ask(world, (sound, answered) -> records.writeAll(sound, timeout, answered), done);
  }

  @Override
  public void scan(
      ScanOptions options, boolean keysOnly, List<Arc> skipped, Consumer<Result<Page>> done) {
    Optional<String> cursor = options.after().flatMap(ScanCursor::parse);
    if (passes(StoreLimits.ofScan(options, cursor), done)) {
      String from =
          cursor
              .filter(key -> KeyScan.ORDER.compare(key, options.from()) > 0)
              .orElse(options.from());
      records.scan(
          new KeyScan(options.prefix(), from, options.limit(), keysOnly, skipped),
          timeout,
          found -> done.accept(found.map(Store::page)));
    }
  }

  @Override
  public void count(String prefix, Consumer<Result<Long>> done) {
    records.count(prefix, "", timeout, done);
  }

  private static Page page(KeyScan.Page found) {
    List<Entry> entries =
        found.records().stream()
            .map(
                each ->
                    new Entry(
                        each.key(),
                        each.version(),
                        Optional.of(each.value()),
                        each.contentType(),
                        each.timeToLive(),
                        each.fence()))
            .toList();
    return new Page(entries, found.next().map(ScanCursor::write));
  }

  @Override
  public Result<Watch> watch(WatchTarget what, WatchListener listener) {
    return records.watch(what, listener);
  }

  @Override
  public void locate(String key, Consumer<Result<ArcStatus>> done) {
    records.locate(key, timeout, done);
  }

  @Override
  public void update(
      String key, AsyncResolver resolver, UpdateOptions options, Consumer<Result<Updated>> done) {
    if (!passes(tooManyUpdates(), done)) {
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

  private Optional<Failure> tooManyUpdates() {
    return updatesInFlight < MAX_UPDATES
        ? Optional.empty()
        : Optional.of(
            Failure.of(
                Failure.Kind.OVERLOADED,
                MAX_UPDATES + " updates are already in flight; retry later"));
  }

  /** Returns true if there is no violation; otherwise fails the call in a later step. */
  private <T> boolean passes(Optional<Failure> violation, Consumer<Result<T>> done) {
    violation.ifPresent(
        failure -> world.after(Duration.ZERO, () -> done.accept(Result.failed(failure))));
    return violation.isEmpty();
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
