package io.kringle.store.protocol;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ArcHealth;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.Epochs;
import io.kringle.replication.Indexes;
import io.kringle.replication.KeyScan;
import io.kringle.replication.Outboxes;
import io.kringle.replication.Records;
import io.kringle.replication.Transactions;
import io.kringle.replication.UpdateAttempt;
import io.kringle.replication.Versioned;
import io.kringle.replication.Watch;
import io.kringle.replication.WatchListener;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Records in a map, each operation taking effect half-way between call and answer; and a script of
 * what goes wrong. Several nodes can share one map.
 */
final class FakeRecords implements Records {
  private static final Duration ONE_WAY = Duration.ofMillis(2);

  private final World world;
  private final Map<String, Versioned> records;
  private final Queue<Failure> failingReads = new ArrayDeque<>();
  private final Queue<Runnable> beforeWrites = new ArrayDeque<>();
  private Optional<Failure> failingWrite = Optional.empty();
  private boolean failingWriteTakesEffect;
  private Duration readDelay = ONE_WAY;

  /**
   * The watches of this node, which tell what its own writes do, and what the test has them tell.
   */
  final FakeWatches watches = new FakeWatches();

  /** False imitates a leader whose read after a conflict fails. */
  boolean conflictsBringTheRecord = true;

  /** Every operation that was called for, in order. */
  final List<String> calls = new ArrayList<>();

  FakeRecords(World world, Map<String, Versioned> records) {
    this.world = world;
    this.records = records;
  }

  static Map<String, Versioned> newMap() {
    return new TreeMap<>();
  }

  Versioned stored(String key) {
    return records.getOrDefault(key, Versioned.NEVER);
  }

  void store(String key, long version, Optional<Bytes> value) {
    records.put(key, new Versioned(version, value));
  }

  /** Another writer comes first, at each of the next so many writes. */
  void overtakeNextWrites(String key, int times) {
    for (int i = 0; i < times; i++) {
      beforeWrites.add(
          () -> store(key, stored(key).version() + 1, Optional.of(Bytes.utf8("other"))));
    }
  }

  void failNextRead(Failure failure) {
    failingReads.add(failure);
  }

  void failNextWrite(Failure failure, boolean takesEffect) {
    failingWrite = Optional.of(failure);
    failingWriteTakesEffect = takesEffect;
  }

  void readsTake(Duration oneWay) {
    readDelay = oneWay;
  }

  /** Records refuse what no message could carry. */
  private <T> boolean isRefused(Optional<String> wrong, Consumer<Result<T>> done) {
    wrong.ifPresent(reason ->
        world.after(Duration.ZERO, () -> done.accept(Result.failed(Failure.Kind.INVALID, reason))));
    return wrong.isPresent();
  }

  @Override
  public void read(String key, Duration timeout, Consumer<Result<Versioned>> done) {
    if (isRefused(FieldRanges.validateKey(key), done)) {
      return;
    }
    calls.add("read " + key + " within " + timeout.toMillis());
    Failure failure = failingReads.poll();
    Duration delay = readDelay;
    world.after(
        delay,
        () -> {
          Result<Versioned> result =
              failure == null ? Result.ok(stored(key)) : Result.failed(failure);
          world.after(delay, () -> done.accept(result));
        });
  }

  @Override
  public void readStale(String key, Duration timeout, Consumer<Result<Versioned>> done) {
    calls.add("read stale " + key + " within " + timeout.toMillis());
    world.after(ONE_WAY, () -> done.accept(Result.ok(stored(key))));
  }

  @Override
  public void write(Write write, Duration timeout, Consumer<Result<WriteOutcome>> done) {
    if (isRefused(FieldRanges.validateKey(write.key()), done)
        || isRefused(FieldRanges.validateTtl(write.timeToLive()), done)) {
      return;
    }
    calls.add("write " + write.key() + " " + write.condition() + " within " + timeout.toMillis());
    Optional<Failure> failure = failingWrite;
    failingWrite = Optional.empty();
    world.after(
        ONE_WAY,
        () -> {
          Runnable before = beforeWrites.poll();
          if (before != null) {
            before.run();
          }
          Result<WriteOutcome> result =
              failure.isEmpty() || failingWriteTakesEffect
                  ? Result.ok(apply(write))
                  : Result.failed(failure.get());
          Result<WriteOutcome> told =
              failure.<Result<WriteOutcome>>map(Result::failed).orElse(result);
          world.after(ONE_WAY, () -> done.accept(told));
        });
  }

  @Override
  public void update(
      Write write,
      UpdateAttempt attempt,
      Duration timeout,
      Consumer<Result<UpdateAttempt.Outcome>> done) {
    write(
        write,
        timeout,
        result ->
            done.accept(
                result.map(outcome ->
                    new UpdateAttempt.Outcome(
                        outcome,
                        Optional.of(stored(write.key()))
                            .filter(current ->
                                conflictsBringTheRecord
                                    && outcome instanceof WriteOutcome.Conflict)))));
  }

  @Override
  public void readAll(
      List<String> keys, Duration timeout, Consumer<Result<List<Result<Versioned>>>> done) {
    calls.add("read all " + keys + " within " + timeout.toMillis());
    List<Result<Versioned>> found = new ArrayList<>();
    for (String key : keys) {
      Failure failure = failingReads.poll();
      found.add(failure == null ? Result.ok(stored(key)) : Result.failed(failure));
    }
    world.after(ONE_WAY, () -> done.accept(Result.ok(found)));
  }

  @Override
  public void writeAll(
      List<Write> writes, Duration timeout, Consumer<Result<List<Result<WriteOutcome>>>> done) {
    calls.add(
        "write all " + writes.stream().map(Write::key).toList() + " within " + timeout.toMillis());
    List<Result<WriteOutcome>> outcomes = new ArrayList<>();
    writes.forEach(write -> outcomes.add(Result.ok(apply(write))));
    world.after(ONE_WAY, () -> done.accept(Result.ok(outcomes)));
  }

  private WriteOutcome apply(Write write) {
    Versioned current = stored(write.key());
    if (!holds(write.condition(), current)) {
      return new WriteOutcome.Conflict(current.version(), current.value().isPresent());
    }
    Versioned written = new Versioned(current.version() + 1, write.value());
    records.put(write.key(), written);
    world.after(ONE_WAY, () -> watches.changed(write.key(), written));
    return new WriteOutcome.Written(current.version() + 1, current.value().isEmpty());
  }

  private static boolean holds(WriteCondition condition, Versioned current) {
    if (condition instanceof WriteCondition.AtVersion at) {
      return at.version() == current.version();
    }
    if (condition instanceof WriteCondition.Absent) {
      return current.value().isEmpty();
    }
    return condition instanceof WriteCondition.Always || current.value().isPresent();
  }

  @Override
  public Outboxes outboxes() {
    throw new UnsupportedOperationException("the tests of effects use a simulated ring");
  }

  @Override
  public Indexes indexes() {
    throw new UnsupportedOperationException("the tests of indexes use a simulated ring");
  }

  @Override
  public void scan(KeyScan scan, Duration timeout, Consumer<Result<KeyScan.Page>> done) {
    calls.add("scan from " + scan.from() + " within " + timeout.toMillis());
    List<KeyScan.Listed> all = listed(scan.prefix(), scan.from());
    Optional<String> next = all.stream().skip(scan.limit()).findFirst().map(KeyScan.Listed::key);
    KeyScan.Page page = new KeyScan.Page(all.stream().limit(scan.limit()).toList(), next);
    world.after(ONE_WAY, () -> done.accept(Result.ok(page)));
  }

  @Override
  public void count(String prefix, String from, Duration timeout, Consumer<Result<Long>> done) {
    long count = listed(prefix, from).size();
    world.after(ONE_WAY, () -> done.accept(Result.ok(count)));
  }

  private List<KeyScan.Listed> listed(String prefix, String from) {
    return records.keySet().stream()
        .filter(key -> key.startsWith(prefix) && KeyScan.ORDER.compare(key, from) >= 0)
        .sorted(KeyScan.ORDER)
        .flatMap(key ->
            stored(key).value().stream()
                .map(value ->
                    new KeyScan.Listed(
                        key, stored(key).version(), value, Optional.empty(), Optional.empty(), 0)))
        .toList();
  }

  @Override
  public Result<Watch> watch(WatchTarget what, WatchListener listener) {
    calls.add("watch " + what);
    return watches.open(what, listener);
  }

  @Override
  public Transactions transactions() {
    throw new UnsupportedOperationException("transactions are tested on a simulated ring");
  }

  @Override
  public void locate(String key, Duration timeout, Consumer<Result<ArcStatus>> done) {
    calls.add("locate " + key + " within " + timeout.toMillis());
    ArcStatus status =
        new ArcStatus(
            1,
            Arc.CIRCLE,
            1,
            Optional.of(Id.ZERO),
            List.of(),
            List.of(),
            records.size(),
            0,
            List.of(),
            ArcHealth.OK,
            1,
            Epochs.NONE);
    world.after(ONE_WAY, () -> done.accept(Result.ok(status)));
  }

  @Override
  public void readAttached(
      String key, Parts parts, Duration timeout, Consumer<Result<Attached>> done) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void onAlarm(AlarmListener listener) {
    throw new UnsupportedOperationException();
  }

  @Override
  public List<ArcStatus> arcs() {
    return List.of();
  }

  @Override
  public List<ArcStatus> countedArcs() {
    return List.of();
  }
}
