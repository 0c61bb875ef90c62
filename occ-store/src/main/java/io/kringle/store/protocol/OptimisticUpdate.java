package io.kringle.store.protocol;

import io.kringle.Names;
import io.kringle.Update;
import io.kringle.WriteCondition;
import io.kringle.common.BackOff;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.replication.Edit;
import io.kringle.replication.UpdateAttempt;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.store.protocol.KeyValues.AsyncResolver;
import io.kringle.store.protocol.KeyValues.Entry;
import io.kringle.store.protocol.KeyValues.Updated;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs one optimistic update of a key: reads the value, computes the new one, and writes it if the
 * version is unchanged. It waits for the node's earlier updates of the key ({@link KeyQueues}).
 *
 * <p>An update skips its read if its predecessor read the key after this update had arrived. What
 * the predecessor read or wrote was then current at some time during this update, so a result that
 * writes nothing is linearizable too. The record that a conflict brings counts as a read.
 */
final class OptimisticUpdate {
  /**
   * The maximum delay of the queue by a resolver, per attempt so far. The queue then continues,
   * because the resolver may be waiting for an update behind it.
   */
  private static final Duration RESOLVER_TURN = Duration.ofMillis(100);

  /**
   * Conflicts that are retried at once, to use the turn that the leader grants with each. Later,
   * every second retry backs off, because plain writes do not take turns.
   */
  private static final int IMMEDIATE_RETRIES = 4;

  /** The mean delay after the first conflict. It is jittered, and doubles up to the maximum. */
  private static final Duration BACK_OFF = Duration.ofMillis(2);

  private static final Duration MAX_BACK_OFF = Duration.ofMillis(200);

  private final Store store;
  private final String key;
  private final AsyncResolver resolver;
  private final UpdateOptions options;
  private final Consumer<Result<Updated>> done;
  private final BackOff backOff;
  private final long startedAt;

  private int attempts;
  private Optional<KeyQueues<Known>.Place> place = Optional.empty();
  private long arrival;
  private Timer queueTimeout = Timer.NONE;
  private Optional<Known> known = Optional.empty();

  /**
   * The latest state of the key that a series of updates has read or written, or its failure to
   * read, which spares each waiting update a timeout of its own.
   *
   * @param at when the entry's time to live was valid
   * @param arrivals the updates up to this number had arrived before the last read was sent
   * @param token the series' fencing token; only its own writes keep the entry's fence up to date
   */
  record Known(Result<Entry> entry, long at, long arrivals, long token) {}

  OptimisticUpdate(
      Store store,
      String key,
      AsyncResolver resolver,
      UpdateOptions options,
      Consumer<Result<Updated>> done) {
    this.store = store;
    this.key = key;
    this.resolver = resolver;
    this.options = options;
    this.done = done;
    this.backOff = new BackOff(BACK_OFF, MAX_BACK_OFF, store.world.random());
    this.startedAt = store.world.now();
  }

  void enqueue() {
    place = Optional.of(store.updates.join(Collections.singleton(key), this::start));
    arrival = store.updates.arrivals();
    if (store.updates.size(key) > 1) {
      queueTimeout = store.world.after(store.timeLeft(startedAt), this::waitedTooLong);
    }
  }

  private void waitedTooLong() {
    String reason =
        "the update of %s waited for %s behind other updates of that key; update it"
            + " less often, or use increment";
    fail(Failure.Kind.UNAVAILABLE, reason.formatted(name(), store.timeLimit()));
  }

  private void dequeue() {
    place.ifPresent(own -> own.leave(known));
    place = Optional.empty();
  }

  private void start(Optional<Known> earlier) {
    queueTimeout.cancel();
    known = earlier.filter(each -> arrival <= each.arrivals() && each.token() == options.token());
    known.ifPresentOrElse(this::attempt, this::read);
  }

  private void read() {
    long arrivals = store.updates.arrivals();
    store.records.read(
        key,
        store.timeout,
        read -> attempt(learn(read.map(found -> Store.entry(key, found)), arrivals)));
  }

  private Known learn(Result<Entry> entry, long arrivals) {
    known = Optional.of(new Known(entry, store.world.now(), arrivals, options.token()));
    return known.get();
  }

  private void attempt(Known from) {
    from.entry().proceed(this::finish, entry -> resolve(entry.after(store.since(from.at()))));
  }

  private void resolve(Entry current) {
    attempts++;

    Resolving resolving = new Resolving(current);
    resolver.resolve(current, resolving);
    resolving.await();
  }

  /** One run of the resolver, which ends with its first result or a timeout. */
  private final class Resolving implements Consumer<Result<Update<Bytes>>> {
    private final Entry current;
    private boolean over;
    private Timer late = Timer.NONE;

    Resolving(Entry current) {
      this.current = current;
    }

    /** Starts the timeout, unless the resolver has already completed. */
    void await() {
      if (!over) {
        Duration turn = BackOff.grow(RESOLVER_TURN, attempts, store.timeLeft(startedAt));
        late = store.world.after(turn, this::slow);
      }
    }

    private void slow() {
      dequeue();
      late = store.world.after(store.timeLeft(startedAt), this::late);
    }

    private void late() {
      over = true;
      String reason = "the update function for " + name() + " took more than " + store.timeLimit();
      fail(Failure.Kind.UNAVAILABLE, reason);
    }

    @Override
    public void accept(Result<Update<Bytes>> resolved) {
      if (over) {
        return;
      }
      over = true;
      late.cancel();
      resolved.ifOkOrElse(
          update -> resolved(current, update),
          failure ->
              fail(failure.kind(), "the update function for " + name() + " " + failure.message()));
    }
  }

  private void resolved(Entry current, Update<Bytes> update) {
    if (!update.writes() || (update.value().isEmpty() && current.value().isEmpty())) {
      keep(current);
      return;
    }
    Write write = writeFor(current, update).guardedBy(options.token());
    store
        .violation(write)
        .ifPresentOrElse(failure -> finish(Result.failed(failure)), () -> send(write));
  }

  private void send(Write write) {
    Known from = known.orElseThrow();
    known = Optional.empty();
    long arrivals = store.updates.arrivals();
    store.records.update(
        write,
        new UpdateAttempt(attempts, store.updates.size(key) > 1),
        store.timeout,
        result ->
            result.proceed(this::finish, outcome -> onOutcome(from, write, outcome, arrivals)));
  }

  private void onOutcome(Known from, Write write, UpdateAttempt.Outcome outcome, long arrivals) {
    if (outcome.write() instanceof WriteOutcome.Written written) {
      from.entry()
          .proceed(this::finish, previous -> onWritten(from, previous, write, written.version()));
    } else {
      onConflict(
          outcome.current().map(found -> learn(Result.ok(Store.entry(key, found)), arrivals)));
    }
  }

  /**
   * Ends without a new version. The decision rests on the value that was read, so a guarded update
   * raises the fence, and starts again if an earlier holder has written meanwhile.
   */
  private void keep(Entry current) {
    if (options.token() == 0 || options.token() == current.fence()) {
      finish(Result.ok(new Updated(current, false, attempts)));
      return;
    }
    known = Optional.empty();
    store.records.write(
        Write.of(key, new Edit.RaiseFence()).guardedBy(options.token()),
        store.timeout,
        result -> result.proceed(this::finish, outcome -> onFenceRaised(current, outcome)));
  }

  private void onFenceRaised(Entry read, WriteOutcome outcome) {
    if (outcome instanceof WriteOutcome.Conflict found && found.version() == read.version()) {
      keep(
          new Entry(
              key,
              read.version(),
              read.value(),
              read.contentType(),
              read.timeToLive(),
              options.token()));
    } else {
      onConflict(Optional.empty());
    }
  }

  /** The leader keeps the expiry itself, because a resent time to live would postpone it. */
  private Write writeFor(Entry current, Update<Bytes> update) {
    WriteCondition unchanged = WriteCondition.version(current.version());
    if (update.value().isEmpty()) {
      return new Write(key, unchanged, Optional.empty());
    }
    boolean keepsExpiry = update.keepsExpiry() && current.timeToLive().isPresent();
    return new Write(
        key,
        unchanged,
        update.value(),
        update.timeToLive(),
        update.contentType(current.contentType()),
        keepsExpiry ? Optional.of(new Edit.KeepExpiry()) : Optional.empty(),
        0);
  }

  private void onWritten(Known from, Entry previous, Write write, long version) {
    // Ageing rounds down, so a kept time to live is passed on with its original time.
    boolean keepsExpiry = write.is(Edit.KeepExpiry.class);
    Optional<Duration> timeToLive = keepsExpiry ? previous.timeToLive() : write.timeToLive();
    long at = keepsExpiry ? from.at() : store.world.now();
    long fence = write.token() > 0 ? write.token() : previous.fence();
    Entry entry = new Entry(key, version, write.value(), write.contentType(), timeToLive, fence);
    known = Optional.of(new Known(Result.ok(entry), at, from.arrivals(), from.token()));
    finish(
        Result.ok(new Updated(keepsExpiry ? entry.after(store.since(at)) : entry, true, attempts)));
  }

  private void onConflict(Optional<Known> current) {
    boolean isImmediate =
        current.isPresent() && (attempts <= IMMEDIATE_RETRIES || attempts % 2 == 0);
    Duration elapsed = store.since(startedAt);
    Duration pause = backOff.next();
    Duration wait = isImmediate ? Duration.ZERO : pause;
    if (attempts == options.attempts()) {
      String reason = "retries exhausted: %d attempts to update %s conflicted with other writes";
      fail(Failure.Kind.RETRIES_EXHAUSTED, reason.formatted(attempts, name()));
    } else if (elapsed.plus(wait).compareTo(store.timeLimit()) >= 0) {
      String reason = "the update of %s conflicted with other writes for %d ms";
      fail(Failure.Kind.UNAVAILABLE, reason.formatted(name(), elapsed.toMillis()));
    } else if (place.isEmpty()) {
      enqueue();
    } else if (isImmediate) {
      attempt(current.get());
    } else {
      store.world.after(wait, this::read);
    }
  }

  private String name() {
    return Names.abbreviate(key);
  }

  private void fail(Failure.Kind kind, String message) {
    finish(Result.failed(kind, message));
  }

  private void finish(Result<Updated> result) {
    dequeue();
    done.accept(result);
  }
}
