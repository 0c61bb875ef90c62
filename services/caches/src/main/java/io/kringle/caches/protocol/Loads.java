package io.kringle.caches.protocol;

import io.kringle.DurationText;
import io.kringle.KringleCache;
import io.kringle.caches.messages.CacheKey;
import io.kringle.caches.messages.CacheMessage;
import io.kringle.caches.messages.CacheMessage.Acquired;
import io.kringle.caches.messages.CacheMessage.Outcome;
import io.kringle.caches.messages.CacheMessage.Retention;
import io.kringle.caches.messages.CacheMessage.Value;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ServiceClient;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates how the callers on one node load missing cache entries. The callers that miss a key
 * share one request to its leader, and one of them at a time runs its loader. Call it within a
 * step; each callback runs once.
 *
 * <p>Invariant: a caller receives only the result of a request that was sent after it had joined.
 * An earlier request may have been answered before an invalidation that the caller has seen.
 */
public final class Loads {

  /** The failure of a call that was cancelled before its load began. */
  public static final Failure CANCELLED =
      Failure.of(Failure.Kind.CLOSED, "the call was cancelled before its loader began");

  private static final Duration RENEW_INTERVAL = KringleCache.TAKEOVER_DELAY.dividedBy(5);

  private final World world;
  private final ServiceClient client;
  private final ValueSender writes;
  private final Map<CacheKey, Flight> flights = new HashMap<>();
  private OptionalLong session = OptionalLong.empty();
  long started;
  long failed;

  /** Runs the application's loader for one call. */
  public interface Loader {
    /**
     * Starts or queues a load, and passes its value or failure on in a later step. The value is
     * empty if it cannot be sent.
     */
    void load(Consumer<Result<Optional<Bytes>>> done);

    /** Whether the caller has stopped waiting, so that no further load may begin. */
    boolean isCancelled();

    /** Whether the call is made by another loader, whose thread may be waiting for it. */
    boolean isNested();

    /** Gives the latest load a thread at once, if it is still queued. */
    void expedite();
  }

  /** The result of a call. */
  public sealed interface Loaded {
    /** A value from the cache, or from the loader of another caller. */
    record Shared(Value value) implements Loaded {}

    /** The caller's latest load is current. The outcome is empty if its value was not sent. */
    record Own(Optional<Outcome> outcome) implements Loaded {}
  }

  Loads(World world, ServiceClient client, ValueSender writes) {
    this.world = world;
    this.client = client;
    this.writes = writes;
  }

  /** Returns the value of a key that the caller has missed, as {@link KringleCache} specifies. */
  public void get(
      CacheKey key,
      Retention retention,
      Duration timeout,
      Loader loader,
      Consumer<Result<Loaded>> done) {
    if (session.isEmpty()) {
      session = OptionalLong.of(world.random().nextLong());
    }
    boolean isNew = !flights.containsKey(key);
    Flight flight = flights.computeIfAbsent(key, Flight::new);
    Caller caller = new Caller(retention, timeout, loader, done, flight.requests);
    flight.callers.add(caller);
    flight.startTimeout(caller);
    if (isNew) {
      flight.acquire();
    } else if (loader.isNested()) {
      flight.expedite();
    }
  }

  private static final class Caller {
    final Retention retention;
    final Duration timeout;
    final Loader loader;
    final Consumer<Result<Loaded>> done;

    /** The number of requests that its flight had sent when it joined. */
    final long joinedAfter;

    Timer deadline = Timer.NONE;
    int loads;

    Caller(
        Retention retention,
        Duration timeout,
        Loader loader,
        Consumer<Result<Loaded>> done,
        long joinedAfter) {
      this.retention = retention;
      this.timeout = timeout;
      this.loader = loader;
      this.done = done;
      this.joinedAfter = joinedAfter;
    }
  }

  private record Load(Caller caller, long token) {}

  /** The callers of one key. It has either one request other than a renewal, or one load. */
  private final class Flight {
    final CacheKey key;
    final Id shard;
    final Set<Caller> callers = new LinkedHashSet<>();
    long requests;
    private @Nullable Load running;
    private Timer renewal = Timer.NONE;

    Flight(CacheKey key) {
      this.key = key;
      shard = CacheLayout.shardOf(key);
    }

    private <R extends Message> void send(LeaderRequest<R> request, Consumer<Result<R>> done) {
      requests++;
      client.call(shard, request, done);
    }

    void acquire() {
      if (callers.isEmpty()) {
        flights.remove(key);
      } else {
        send(new CacheMessage.Acquire(key, session.getAsLong()), this::onAcquired);
      }
    }

    private void onAcquired(Result<Acquired> result) {
      if (result instanceof Result.Ok<Acquired> ok && ok.value().value().isEmpty()) {
        onLease(ok.value().token());
        return;
      }
      if (result.fold(value -> true, failure -> failure.kind() != Failure.Kind.TIMEOUT)) {
        share(result.map(acquired -> new Loaded.Shared(acquired.value().orElseThrow())));
      }
      acquire();
    }

    private void onLease(long token) {
      List.copyOf(callers).stream()
          .filter(caller -> caller.loader.isCancelled())
          .forEach(caller -> complete(caller, Result.failed(CANCELLED)));
      if (callers.isEmpty()) {
        release(token);
        return;
      }
      Load load = new Load(callers.iterator().next(), token);
      running = load;
      started++;
      load.caller().loads++;
      startTimeout(load.caller());
      renewLater(token);
      load.caller().loader.load(value -> onLoaded(load, value));
      if (callers.stream().anyMatch(caller -> caller.loader.isNested())) {
        expedite();
      }
    }

    /** The loaders that wait for this key may have all the threads for which its load is queued. */
    void expedite() {
      if (running != null) {
        running.caller().loader.expedite();
      }
    }

    private void renewLater(long token) {
      renewal =
          world.after(
              RENEW_INTERVAL,
              () -> {
                CacheMessage.Renew renew = new CacheMessage.Renew(key, token);
                client.call(shard, renew, RENEW_INTERVAL, result -> {});
                renewLater(token);
              });
    }

    private void onLoaded(Load load, Result<Optional<Bytes>> result) {
      if (!load.equals(running)) {
        return;
      }
      running = null;
      if (result instanceof Result.Ok<Optional<Bytes>> ok) {
        load.caller().deadline.cancel();
        store(load, ok.value());
      } else if (result instanceof Result.Failed<Optional<Bytes>> failure) {
        failed++;
        complete(load.caller(), Result.failed(failure.failure()));
        release(load.token());
      }
    }

    private void release(long token) {
      renewal.cancel();
      send(new CacheMessage.Release(key, token), result -> acquire());
    }

    /** A value that is not sent still needs the leader's word that it is current. */
    private void store(Load load, Optional<Bytes> value) {
      if (value.isEmpty()) {
        send(
            new CacheMessage.Release(key, load.token()),
            result ->
                onStored(
                    load,
                    value,
                    result.map(lease ->
                        lease.found() ? Optional.empty() : Optional.of(Outcome.CONFLICT))));
      } else {
        requests++;
        writes.send(
            key,
            new CacheMessage.Fill(key, load.token(), value.get(), load.caller().retention),
            value.get().size(),
            ServiceClient.TIMEOUT,
            result -> onStored(load, value, result.map(written -> Optional.of(written.outcome()))));
      }
    }

    private void onStored(Load load, Optional<Bytes> value, Result<Optional<Outcome>> result) {
      renewal.cancel();
      Caller caller = load.caller();
      if (!result.isOk()) {
        complete(caller, result.map(Loaded.Own::new));
        release(load.token());
        return;
      }
      if (!result.equals(Result.ok(Optional.of(Outcome.CONFLICT)))) {
        complete(caller, result.map(Loaded.Own::new));
        value.ifPresent(
            bytes -> share(Result.ok(new Loaded.Shared(new Value(load.token(), 0, bytes)))));
      } else if (caller.loads >= KringleCache.MAX_LOADS) {
        String reason = key + " was invalidated during each of " + caller.loads + " loads";
        complete(caller, Result.failed(Failure.Kind.RETRIES_EXHAUSTED, reason));
      } else {
        startTimeout(caller);
      }
      acquire();
    }

    private void share(Result<Loaded> result) {
      List.copyOf(callers).stream()
          .filter(caller -> caller.joinedAfter < requests)
          .forEach(caller -> complete(caller, result));
    }

    void startTimeout(Caller caller) {
      caller.deadline.cancel();
      caller.deadline = world.after(caller.timeout, () -> onTimeout(caller));
    }

    private void onTimeout(Caller caller) {
      String reason =
          key + " was not loaded within the load timeout of " + DurationText.of(caller.timeout);
      Load load = running;
      if (load != null && load.caller().equals(caller)) {
        onLoaded(load, Result.failed(Failure.Kind.TIMEOUT, reason));
      } else {
        complete(caller, Result.failed(Failure.Kind.TIMEOUT, reason));
      }
    }

    private void complete(Caller caller, Result<Loaded> result) {
      if (callers.remove(caller)) {
        caller.deadline.cancel();
        caller.done.accept(result);
      }
    }
  }
}
