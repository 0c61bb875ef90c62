package io.kringle.caches.runtime;

import io.kringle.CacheLookup;
import io.kringle.CacheOptions;
import io.kringle.CacheStats;
import io.kringle.KringleCache;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.Names;
import io.kringle.caches.CachesConfig;
import io.kringle.caches.messages.CacheKey;
import io.kringle.caches.messages.CacheMessage;
import io.kringle.caches.messages.CacheMessage.Outcome;
import io.kringle.caches.messages.CacheMessage.Retention;
import io.kringle.caches.messages.CacheMessage.Value;
import io.kringle.caches.protocol.CachesLayer;
import io.kringle.common.Bytes;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.admission.CallWindows;
import io.kringle.node.spi.admission.Lane;
import io.kringle.node.spi.json.MalformedEntityException;
import io.kringle.node.spi.json.PayloadType;
import io.kringle.node.spi.observe.ApiOperation;
import io.kringle.node.spi.observe.CallerContext;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Message;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements {@link KringleCache}: validates arguments, converts values, and counts. */
final class LiveCache<T> implements KringleCache<T> {
  private static final Lane GETS = Lane.ofReads("cache_get");

  final LiveCaches caches;
  final CallQueue calls;
  final PayloadType<T> type;
  final CacheOptions options;
  final Retention retention;
  final CacheCounters counters = new CacheCounters();
  private final Executor loaders;
  private final AtomicInteger queuedLoads = new AtomicInteger();
  private final String name;
  private final @Nullable NearValues<T> near;

  LiveCache(LiveCaches caches, String name, PayloadType<T> type, CacheOptions options) {
    CacheKey.checkCache(name);
    this.caches = caches;
    this.name = name;
    this.type = type;
    this.options = options;
    calls = caches.context.calls();
    long maxBytes = Math.min(CachesConfig.MAX_BYTES, options.maxBytes().orElse(0));
    retention = new Retention(options.ttl().toMillis(), maxBytes);
    loaders = caches.context.handlers().concurrent(loaderName());
    near =
        options
            .nearCache()
            .map(limits -> new NearValues<T>(name, limits, calls, caches.writes))
            .orElse(null);
  }

  String loaderName() {
    return "the loader of the cache " + Names.abbreviate(name);
  }

  /** Queues a load, unless too many wait behind loaders that hang. */
  boolean tryQueue(Runnable load) {
    if (queuedLoads.get() >= calls.limit()) {
      return false;
    }
    queuedLoads.incrementAndGet();
    loaders.execute(() -> {
      queuedLoads.decrementAndGet();
      load.run();
    });
    return true;
  }

  @Override
  public String name() {
    return name;
  }

  private <R> KringleFuture<R> withKey(String key, Function<CacheKey, KringleFuture<R>> method) {
    return calls.validating(() -> method.apply(new CacheKey(name, Arguments.key(key))));
  }

  private <R extends Message, Q extends CacheMessage.Keyed & LeaderRequest<R>> KringleFuture<R> ask(
      String operation, Q request) {
    return calls.ask(
        ApiOperation.of(operation, name, request.key().key()),
        (stack, done) -> stack.layer(CachesLayer.class).call(request, done));
  }

  <R> KringleFuture<R> completed(R value) {
    return calls.expose(CompletableFuture.completedFuture(value));
  }

  /** Continues an operation with a function that runs the codec. */
  <S, R> KringleFuture<R> decoded(KringleFuture<S> stored, Function<S, CompletionStage<R>> read) {
    return type.isRaw() ? stored.onLoop().thenCompose(read) : calls.composeOffLoop(stored, read);
  }

  private NearValues.@Nullable Copy<T> nearHit(String key) {
    NearValues.Copy<T> copy = near == null ? null : near.fresh(key);
    if (copy != null) {
      counters.nearHits.increment();
    }
    return copy;
  }

  @Override
  public KringleFuture<Optional<T>> get(String key) {
    NearValues.Copy<T> copy = nearHit(key);
    return copy != null ? copy.optional() : withKey(key, this::read);
  }

  @Override
  public KringleFuture<CacheLookup<T>> lookUp(String text) {
    NearValues.Copy<T> copy = nearHit(text);
    return copy != null
        ? copy.lookup()
        : withKey(text, key -> read(key, (value, version) -> lookupOf(text, value, version)));
  }

  private CacheLookup<T> lookupOf(String key, Optional<T> found, long version) {
    if (found.isPresent()) {
      return new CacheLookup.Hit<>(found.get());
    }
    return new CacheLookup.Miss<>() {
      @Override
      public KringleFuture<Boolean> fill(T value) {
        return write(key, value, true, version);
      }
    };
  }

  private KringleFuture<Optional<T>> read(CacheKey key) {
    return read(key, (value, version) -> value);
  }

  private static long size(CacheMessage.Lookup lookup) {
    return lookup.value().map(found -> found.bytes().size()).orElse(0);
  }

  private <R> KringleFuture<R> read(CacheKey key, BiFunction<Optional<T>, Long, R> toResult) {
    NearValues<T>.Refresh refresh = near == null ? null : near.refresh(key.key());
    CacheMessage.Get get = new CacheMessage.Get(key, refresh == null ? 0 : refresh.knownStamp());
    return CallQueue.harmless(
        decoded(
            calls.<CacheMessage.Lookup>ask(
                ApiOperation.of("cache_get", name, key.key()),
                GETS,
                ApiFailures::of,
                (stack, done) ->
                    stack
                        .layer(CachesLayer.class)
                        .call(get, CallWindows.weighing(done, LiveCache::size))),
            lookup -> {
              Optional<Value> found = lookup.value();
              Optional<T> value =
                  refresh == null
                      ? found.flatMap(each -> decode(key, each))
                      : refresh.complete(found, each -> decode(key, each));
              (value.isPresent() ? counters.remoteHits : counters.misses).increment();
              R result = toResult.apply(value, lookup.version());
              return value.isEmpty() && found.isPresent()
                  ? discard(key, found.get()).onLoop().thenApply(done -> result)
                  : CompletableFuture.completedFuture(result);
            }));
  }

  /** Another release of the application may have written the value, so it is only a miss. */
  Optional<T> decode(CacheKey key, Value value) {
    try {
      return Optional.of(type.read(value.bytes().array().clone()));
    } catch (MalformedEntityException unreadable) {
      counters.warn(
          calls.nanos(), "Discarding the value of " + key + ": " + unreadable.getMessage());
      return Optional.empty();
    }
  }

  /** Removes an unreadable value if possible, and leaves a newer value or load alone. */
  KringleFuture<Boolean> discard(CacheKey key, Value value) {
    return ask("cache_invalidate", new CacheMessage.Invalidate(key, value.stamp()))
        .onLoop()
        .handle((applied, failure) -> failure == null);
  }

  Bytes encode(T value) {
    return Bytes.of(type.write(value));
  }

  @Override
  public KringleFuture<T> get(String key, Loader<? extends T> loader) {
    Objects.requireNonNull(loader, "the loader is null");
    NearValues.Copy<T> copy = nearHit(key);
    return copy != null ? copy.result() : load(key, () -> LoadingCall.stageOf(loader, key));
  }

  @Override
  public KringleFuture<T> getAsync(
      String key, Function<String, ? extends CompletionStage<? extends T>> loader) {
    Objects.requireNonNull(loader, "the loader is null");
    NearValues.Copy<T> copy = nearHit(key);
    return copy != null
        ? copy.result()
        : load(key, () -> loader.apply(key).thenApply(value -> value));
  }

  private KringleFuture<T> load(String text, Supplier<CompletionStage<T>> loader) {
    return withKey(
        text,
        key -> {
          LoadingCall<T> call =
              new LoadingCall<>(this, key, CallerContext.capture().supplier(loader));
          KringleFuture<T> result =
              caches.bypass.isActive(calls.nanos())
                  ? call.startWithoutRead()
                  : read(key)
                      .onLoop()
                      .thenCompose(value -> value.map(this::completed).orElseGet(call::start));
          calls.whenCancelled(result, call::cancel);
          return result;
        });
  }

  @Override
  public KringleFuture<Void> put(String key, T value) {
    return write(key, value, false, 0).onLoop().thenAccept(isStored -> {});
  }

  @Override
  public KringleFuture<Boolean> putIfAbsent(String key, T value) {
    return write(key, value, true, 0);
  }

  private KringleFuture<Boolean> write(String text, T value, boolean ifAbsent, long ifVersion) {
    Objects.requireNonNull(value, "the value is null");
    return withKey(
        text,
        key -> {
          Bytes bytes = encode(value);
          int size = bytes.size();
          Optional<KringleException> rejection = caches.pending.add(key, size);
          if (rejection.isPresent()) {
            counters.rejections.increment();
            return calls.failed(rejection.get());
          }
          CacheMessage.Put put = new CacheMessage.Put(key, bytes, retention, ifAbsent, ifVersion);
          return calls
              .<CacheMessage.Written>ask(
                  ApiOperation.of("cache_put", name, text),
                  Lane.of("cache_put").carrying(size),
                  ApiFailures::of,
                  (stack, done) -> stack.layer(CachesLayer.class).put(put, done))
              .onLoop()
              .whenComplete((written, failure) -> {
                caches.pending.remove(size);
                caches.writes.add(key);
              })
              .onLoop()
              .thenCompose(written -> isStored(key, written.outcome()));
        });
  }

  private KringleFuture<Boolean> isStored(CacheKey key, Outcome outcome) {
    if (outcome.isRejection()) {
      counters.rejections.increment();
      return calls.failed(RejectionReasons.of(key, outcome));
    }
    if (outcome == Outcome.STORED) {
      counters.puts.increment();
    }
    return completed(outcome == Outcome.STORED);
  }

  @Override
  public KringleFuture<Boolean> invalidate(String text) {
    return withKey(
        text,
        key ->
            ask("cache_invalidate", new CacheMessage.Invalidate(key, 0))
                .onLoop()
                .whenComplete((applied, failure) -> caches.writes.add(key))
                .onLoop()
                .thenApply(applied -> {
                  counters.invalidations.increment();
                  return applied.found();
                }));
  }

  @Override
  public KringleFuture<Long> clear() {
    return calls
        .<Long>ask(
            ApiOperation.of("cache_manage", name, ""),
            (stack, done) -> stack.layer(CachesLayer.class).clear(name, done))
        .onLoop()
        .whenComplete((count, failure) -> caches.writes.addToAll());
  }

  @Override
  public CacheStats stats() {
    return counters.snapshot();
  }
}
