package io.kringle.store;

import io.kringle.Names;
import io.kringle.Update;
import io.kringle.WriteCondition;
import io.kringle.replication.Edit;
import io.kringle.replication.Versioned;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.ring.BackOff;
import io.kringle.ring.Bytes;
import io.kringle.ring.Failure;
import io.kringle.ring.Result;
import io.kringle.ring.Timer;
import io.kringle.store.KeyValues.AsyncResolver;
import io.kringle.store.KeyValues.Entry;
import io.kringle.store.KeyValues.Updated;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs one optimistic update of a key: reads the value, computes the new one, and writes it if the
 * version is unchanged. After a conflict it backs off and reads again, because a conflict reports
 * the version but not the value.
 */
final class OptimisticUpdate {
  private final Store store;
  private final String key;
  private final AsyncResolver resolver;
  private final UpdateOptions options;
  private final Consumer<Result<Updated>> done;
  private final BackOff backOff;
  private final long startedAt;

  private int attempts;
  private long readAt;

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
    this.backOff = new BackOff(options.backOff(), options.maxBackOff(), store.world.random());
    this.startedAt = store.world.now();
  }

  void begin() {
    store.records.read(key, store.timeout, this::onRead);
  }

  private void onRead(Result<Versioned> read) {
    read.proceed(done, found -> resolve(Store.entry(key, found)));
  }

  private void resolve(Entry current) {
    attempts++;
    readAt = store.world.now();
    Resolving resolving = new Resolving(current);
    resolver.resolve(current, resolving);
    resolving.await();
  }

  /** One run of the resolver, which ends with its first result or a timeout. */
  private final class Resolving implements Consumer<Result<Update<Bytes>>> {
    private final Entry current;
    private boolean over;
    private Optional<Timer> late = Optional.empty();

    Resolving(Entry current) {
      this.current = current;
    }

    /** Starts the timeout, unless the resolver has already completed. */
    void await() {
      if (!over) {
        Duration left = wholeTimeout().minus(elapsed());
        late = Optional.of(store.world.after(left.isNegative() ? Duration.ZERO : left, this::late));
      }
    }

    private void late() {
      over = true;
      fail(
          Failure.of(
              Failure.Kind.UNAVAILABLE,
              "the update function for "
                  + Names.abbreviate(key)
                  + " took more than "
                  + wholeTimeout()));
    }

    @Override
    public void accept(Result<Update<Bytes>> resolved) {
      if (over) {
        return;
      }
      over = true;
      late.ifPresent(Timer::cancel);
      if (resolved instanceof Result.Failed<Update<Bytes>> failed) {
        Failure failure = failed.failure();
        fail(
            Failure.of(
                failure.kind(),
                "the update function for " + Names.abbreviate(key) + " " + failure.message()));
      } else if (resolved instanceof Result.Ok<Update<Bytes>> ok) {
        resolved(current, ok.value());
      }
    }
  }

  private void resolved(Entry current, Update<Bytes> update) {
    if (!update.writes() || (update.value().isEmpty() && current.value().isEmpty())) {
      keep(current);
      return;
    }
    Write write = writeFor(current, update).guardedBy(options.token());
    store
        .limits
        .ofWrite(write)
        .ifPresentOrElse(
            this::fail,
            () ->
                store.records.write(
                    write, store.timeout, result -> onWrite(current, write, result)));
  }

  /**
   * Ends without a new version. The decision rests on the value that was read, so a guarded update
   * raises the fence, and starts again if an earlier holder has written meanwhile.
   */
  private void keep(Entry current) {
    if (options.token() == 0 || options.token() == current.fence()) {
      done.accept(Result.ok(new Updated(current, false, attempts)));
      return;
    }
    store.records.write(
        Write.of(key, new Edit.RaiseFence()).guardedBy(options.token()),
        store.timeout,
        result -> result.proceed(done, outcome -> onFenceRaised(current, outcome)));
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
      onConflict();
    }
  }

  /** The replicas keep the expiry themselves, because a resent time to live would postpone it. */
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

  private void onWrite(Entry previous, Write write, Result<WriteOutcome> result) {
    if (result instanceof Result.Failed<WriteOutcome> failed) {
      fail(failed.failure());
    } else if (result instanceof Result.Ok<WriteOutcome> ok
        && ok.value() instanceof WriteOutcome.Written written) {
      Optional<Duration> timeToLive =
          write.is(Edit.KeepExpiry.class)
              ? previous.after(Duration.ofNanos(store.world.now() - readAt)).timeToLive()
              : write.timeToLive();
      long fence = write.token() > 0 ? write.token() : previous.fence();
      Entry entry =
          new Entry(key, written.version(), write.value(), write.contentType(), timeToLive, fence);
      done.accept(Result.ok(new Updated(entry, true, attempts)));
    } else {
      onConflict();
    }
  }

  private void onConflict() {
    Duration wait = backOff.next();
    if (attempts == options.attempts()) {
      fail(
          Failure.of(
              Failure.Kind.RETRIES_EXHAUSTED,
              "retries exhausted: "
                  + attempts
                  + " attempts to update "
                  + Names.abbreviate(key)
                  + " conflicted with other writes"));
    } else if (elapsed().plus(wait).compareTo(wholeTimeout()) >= 0) {
      fail(
          Failure.of(
              Failure.Kind.UNAVAILABLE,
              "the update of "
                  + Names.abbreviate(key)
                  + " conflicted with other writes for "
                  + elapsed().toMillis()
                  + " ms"));
    } else {
      store.world.after(wait, this::begin);
    }
  }

  private Duration elapsed() {
    return Duration.ofNanos(store.world.now() - startedAt);
  }

  private Duration wholeTimeout() {
    return store.timeout.multipliedBy(Store.UPDATE_TIMEOUTS);
  }

  private void fail(Failure failure) {
    done.accept(Result.failed(failure));
  }
}
