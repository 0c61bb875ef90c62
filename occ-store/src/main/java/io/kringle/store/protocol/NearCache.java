package io.kringle.store.protocol;

import io.kringle.NearCacheOptions;
import io.kringle.common.Result;
import io.kringle.replication.KeyScan;
import io.kringle.replication.Watch;
import io.kringle.replication.WatchEvent;
import io.kringle.replication.WatchListener;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * A local cache in front of the store. It serves {@link #get} from memory if the entry is fresh
 * enough, passes all other calls through, and caches what they read and write.
 *
 * <p>Reads are not linearizable. An entry was current at some point within the last {@link
 * NearCacheOptions#maxStaleness}, and typically within one network delay. It is never older than a
 * version read or successfully written through this cache. An expired value may be visible until
 * the store has deleted it.
 *
 * <p>One watch reports changes, which invalidate older entries. While the watch of a key has been
 * unconfirmed for more than {@code maxStaleness}, reads go to the store. A result is cached only if
 * the watch existed before the operation started and has reported nothing newer. A failed write, or
 * one with an unknown outcome, changes no entry.
 */
public final class NearCache implements KeyValues {
  private static final long WATCH_RETRY_NANOS = Duration.ofSeconds(1).toNanos();

  private final World world;
  private final Store store;
  private final NearCacheOptions options;
  private final CachedEntries entries;

  /** The keys with operations in flight; bounded by the store's own limit. */
  private final Map<String, InFlight> inFlight = new HashMap<>();

  private Optional<Watch> watch = Optional.empty();
  private boolean isClosed;
  private long watchAgainAt;

  /** The operations in flight on one key, and the changes reported meanwhile. */
  private static final class InFlight {
    int count;
    long newest;
    boolean isVoid;
  }

  public NearCache(World world, Store store, NearCacheOptions options) {
    this.world = world;
    this.store = store;
    this.options = options;
    this.entries = new CachedEntries(world, options);
    this.watchAgainAt = world.now();
    ensureWatch();
  }

  /** Opens the watch, which may be rejected for a while. Nothing is cached without it. */
  private void ensureWatch() {
    if (watch.isEmpty() && !isClosed && world.now() >= watchAgainAt) {
      watchAgainAt = world.now() + WATCH_RETRY_NANOS;
      WatchListener listener =
          (events, taken) -> {
            onEvents(events);
            taken.run();
          };
      watch =
          store
              .watch(WatchTarget.prefix(options.prefix()).changesOnly().withoutValues(), listener)
              .fold(Optional::of, refused -> Optional.empty());
    }
  }

  private void onEvents(List<WatchEvent> events) {
    for (WatchEvent event : events) {
      if (event instanceof WatchEvent.Changed changed) {
        onVersion(changed.key(), changed.version());
      } else if (event instanceof WatchEvent.Reset reset) {
        reset(reset.arc());
      }
    }
  }

  private void onVersion(String key, long version) {
    entries.dropOlder(key, version);
    Optional.ofNullable(inFlight.get(key))
        .ifPresent(some -> some.newest = Math.max(some.newest, version));
  }

  private void reset(Arc arc) {
    entries.dropAll(arc);
    inFlight.forEach((key, some) -> some.isVoid |= arc.contains(Id.ofKey(key)));
  }

  private boolean isFresh(String key) {
    OptionalLong asOf = watch.map(open -> open.asOf(key)).orElse(OptionalLong.empty());
    return asOf.isPresent() && world.now() - asOf.getAsLong() <= options.maxStaleness().toNanos();
  }

  @Override
  public void get(String key, Consumer<Result<Entry>> done) {
    ensureWatch();
    Optional<Entry> held = held(key);
    if (held.isPresent()) {
      world.after(Duration.ZERO, () -> done.accept(Result.ok(held.get())));
    } else {
      store.get(key, tracked(key, Optional::of, done));
    }
  }

  private Optional<Entry> held(String key) {
    return isFresh(key) ? entries.find(key) : Optional.empty();
  }

  @Override
  public void getAll(List<String> keys, Consumer<Result<List<Result<Entry>>>> done) {
    ensureWatch();
    BatchResults.<String, Entry>merge(
        world,
        keys,
        key -> held(key).map(Result::ok),
        (missing, answered) -> {
          List<Consumer<Optional<Entry>>> ends = missing.stream().map(this::begin).toList();
          store.getAll(
              missing,
              read -> {
                end(ends, read, i -> Optional::of);
                answered.accept(read);
              });
        },
        done);
  }

  @Override
  public void writeAll(List<Write> writes, Consumer<Result<List<Result<WriteOutcome>>>> done) {
    List<Consumer<Optional<Entry>>> ends =
        writes.stream().map(write -> begin(write.key())).toList();
    store.writeAll(
        writes,
        written -> {
          end(ends, written, i -> outcome -> written(writes.get(i), outcome));
          done.accept(written);
        });
  }

  /** Completes the operations of a batch, which may have failed as a whole. */
  private static <T> void end(
      List<Consumer<Optional<Entry>>> ends,
      Result<List<Result<T>>> outcome,
      IntFunction<Function<T, Optional<Entry>>> meaning) {
    for (int i = 0; i < ends.size(); i++) {
      int index = i;
      Result<T> one = outcome.then(all -> all.get(index));
      ends.get(i).accept(one.fold(meaning.apply(i), failure -> Optional.empty()));
    }
  }

  @Override
  public void put(Write write, Consumer<Result<WriteOutcome>> done) {
    store.put(write, tracked(write.key(), outcome -> written(write, outcome), done));
  }

  @Override
  public void update(
      String key, AsyncResolver resolver, UpdateOptions how, Consumer<Result<Updated>> done) {
    store.update(key, resolver, how, tracked(key, updated -> Optional.of(updated.entry()), done));
  }

  @Override
  public <T> void transact(
      TransactionBody<T> body, Consumer<Result<TransactionBody.Committed<T>>> done) {
    store.transact(
        body,
        result -> {
          if (result instanceof Result.Ok<TransactionBody.Committed<T>> ok) {
            ok.value().writes().forEach((key, written) -> onVersion(key, written.version()));
          }
          done.accept(result);
        });
  }

  /** Registers an operation, and returns a callback that caches its entry before it completes. */
  private <T> Consumer<Result<T>> tracked(
      String key, Function<T, Optional<Entry>> entry, Consumer<Result<T>> done) {
    Consumer<Optional<Entry>> end = begin(key);
    return result -> {
      end.accept(result.fold(entry, failure -> Optional.empty()));
      done.accept(result);
    };
  }

  /** Returns the entry that a write has created. After an edit, only its version is known here. */
  private Optional<Entry> written(Write write, WriteOutcome outcome) {
    if (write.token() > 0 && outcome instanceof WriteOutcome.Conflict conflict) {
      // The fence is raised, so the holder's next read must include the writes of earlier holders.
      onVersion(write.key(), conflict.version());
    }
    if (write.edit().isPresent()) {
      if (outcome instanceof WriteOutcome.Written written) {
        onVersion(write.key(), written.version());
      } else if (outcome instanceof WriteOutcome.Incremented sum) {
        onVersion(write.key(), sum.version());
      }
      return Optional.empty();
    }
    return outcome instanceof WriteOutcome.Written written
        ? Optional.of(
            new Entry(
                write.key(),
                written.version(),
                write.value(),
                write.contentType(),
                write.timeToLive(),
                write.token()))
        : Optional.empty();
  }

  /** Registers an operation, and returns the callback for the entry that it found or wrote. */
  private Consumer<Optional<Entry>> begin(String key) {
    boolean isWatched =
        KeyScan.matches(options.prefix(), key)
            && watch.filter(open -> open.asOf(key).isPresent()).isPresent();
    InFlight some = inFlight.computeIfAbsent(key, each -> new InFlight());
    some.count++;
    return outcome -> {
      some.count--;
      if (some.count == 0) {
        inFlight.remove(key);
      }
      outcome.ifPresent(entry -> learn(entry, some, isWatched));
    };
  }

  private void learn(Entry entry, InFlight some, boolean isWatched) {
    boolean isNewest = entry.version() >= some.newest;
    onVersion(entry.key(), entry.version());
    boolean isHeld = entries.hasAtLeast(entry.key(), entry.version());
    if (isWatched && isNewest && !some.isVoid && !isHeld) {
      entries.put(entry);
    }
  }

  public long count() {
    return entries.count();
  }

  /** Closes the watch. All further reads go to the store. */
  public void close() {
    isClosed = true;
    watch.ifPresent(Watch::close);
    watch = Optional.empty();
    entries.dropAll(Arc.CIRCLE);
  }
}
