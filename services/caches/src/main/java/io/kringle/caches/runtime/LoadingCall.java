package io.kringle.caches.runtime;

import io.kringle.KringleCache;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.ServiceException;
import io.kringle.caches.messages.CacheKey;
import io.kringle.caches.messages.CacheMessage.Outcome;
import io.kringle.caches.messages.CacheMessage.Value;
import io.kringle.caches.protocol.CachesLayer;
import io.kringle.caches.protocol.Loads;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.admission.CallWindows;
import io.kringle.node.spi.admission.Lane;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Handles one cache miss: runs the caller's loader when permitted, and converts the result. */
final class LoadingCall<T> {

  private final LiveCache<T> cache;
  private final CacheKey key;
  private final Supplier<CompletionStage<T>> loader;

  /** The keys whose loads are waiting for this call. */
  private final List<CacheKey> outer;

  /** The results of the latest run of the loader. */
  private volatile @Nullable T loaded;

  private volatile @Nullable KringleException failure;

  /** Whether the call has failed, so that a loader that still waits for a thread is skipped. */
  private volatile boolean hasEnded;

  private volatile boolean isCancelled;

  /** The size of the latest value, while it counts as pending. Guarded by this object. */
  private int heldBytes;

  private volatile @Nullable KringleException unsent;
  private int unreadable;

  /** Whether the call is not yet known to have missed; see {@link ReadBypass}. */
  private volatile boolean hasSkippedRead;

  /** Must be created on the caller's thread. */
  LoadingCall(LiveCache<T> cache, CacheKey key, Supplier<CompletionStage<T>> loader) {
    this.cache = cache;
    this.key = key;
    this.loader = loader;
    outer = cache.caches.loading.get();
    if (outer.contains(key)) {
      throw new IllegalArgumentException("the load of " + key + " needs its own value");
    }
  }

  // Justification for the broad catch: the exception goes to the caller.
  @SuppressWarnings("IllegalCatch")
  static <T> CompletionStage<T> stageOf(KringleCache.Loader<? extends T> loader, String key) {
    try {
      return CompletableFuture.completedFuture(loader.load(key));
    } catch (Exception thrown) {
      return CompletableFuture.failedFuture(thrown);
    }
  }

  /** Keeps the loader from beginning. A load that has begun still serves the other callers. */
  void cancel() {
    isCancelled = true;
  }

  KringleFuture<T> startWithoutRead() {
    hasSkippedRead = true;
    return start();
  }

  KringleFuture<T> start() {
    // A loader must not wait behind calls that wait for its thread.
    Lane lane = outer.isEmpty() ? new Lane("cache_load", key, null, false) : Lane.NONE;
    return cache
        .calls
        .<Loads.Loaded>ask(lane, this::join)
        .onLoop()
        .whenComplete(this::onEnd)
        .onLoop()
        .exceptionallyCompose(thrown ->
            cache.calls.failed(Objects.requireNonNullElse(failure, ApiFailures.of(thrown))))
        .onLoop()
        .thenCompose(this::convert);
  }

  private void join(ProtocolStack stack, Consumer<Result<Loads.Loaded>> done) {
    Loads loads = stack.layer(CachesLayer.class).loads();
    loads.get(key, cache.retention, cache.options.loadTimeout(), new Submitter(stack, done), done);
  }

  private void onEnd(Loads.@Nullable Loaded result, @Nullable Throwable thrown) {
    release(thrown != null);
    if (thrown != null) {
      if (ApiFailures.of(thrown).kind() == KringleException.Kind.OVERLOADED) {
        cache.caches.bypass.onRejection(!hasSkippedRead, cache.calls.nanos());
      }
    } else if (hasSkippedRead) {
      hasSkippedRead = false;
      if (result instanceof Loads.Loaded.Shared) {
        cache.counters.remoteHits.increment();
        cache.caches.bypass.onHit();
      } else {
        cache.counters.misses.increment();
      }
    }
  }

  /** Passes the loads of this call to threads. Used on the event loop. */
  private final class Submitter implements Loads.Loader {
    private final ProtocolStack stack;
    private final Consumer<?> call;
    private @Nullable Runnable queued;

    Submitter(ProtocolStack stack, Consumer<?> call) {
      this.call = call;
      this.stack = stack;
    }

    @Override
    public void load(Consumer<Result<Optional<Bytes>>> done) {
      CallWindows.leave(call);
      AtomicBoolean hasStarted = new AtomicBoolean();
      Runnable once =
          () -> {
            if (!hasStarted.getAndSet(true)) {
              run(result ->
                  cache.calls.enter(
                      stack,
                      () -> {
                        CallWindows.resume(call);
                        done.accept(result);
                      }));
            }
          };
      if (isNested()) {
        start(once);
      } else if (cache.tryQueue(once)) {
        queued = once;
      } else {
        String reason =
            "too many loads wait for a thread, because " + cache.loaderName() + " hangs";
        cache.calls.enter(stack, () -> done.accept(Result.failed(Failure.Kind.OVERLOADED, reason)));
      }
    }

    @Override
    public boolean isCancelled() {
      return isCancelled;
    }

    @Override
    public boolean isNested() {
      return !outer.isEmpty();
    }

    @Override
    public void expedite() {
      if (queued != null) {
        start(queued);
        queued = null;
      }
    }

    private void start(Runnable load) {
      cache.caches.context.handlers().run(cache.loaderName(), load);
    }
  }

  private void run(Consumer<Result<Optional<Bytes>>> done) {
    if (hasEnded) {
      return;
    }
    if (isCancelled) {
      // The load has waited for a thread. Its failure passes the key on to the next caller.
      done.accept(Result.failed(Loads.CANCELLED));
      return;
    }
    cache.counters.loads.increment();
    ThreadLocal<List<CacheKey>> loading = cache.caches.loading;
    List<CacheKey> before = loading.get();
    loading.set(Stream.concat(outer.stream(), Stream.of(key)).toList());
    try {
      Handlers.call(
          () ->
              Handlers.stageOf(loader)
                  .thenApply(this::encode)
                  .whenComplete(
                      (result, thrown) -> done.accept(thrown == null ? result : refused(thrown))),
          error -> done.accept(refused(error)));
    } finally {
      loading.set(before);
    }
  }

  private Result<Optional<Bytes>> encode(@Nullable T value) {
    if (value == null) {
      return refused(new NullPointerException("it returned null"));
    }
    try {
      Bytes bytes = cache.encode(value);
      loaded = value;
      return Result.ok(tryHold(bytes.size()) ? Optional.of(bytes) : Optional.empty());
    } catch (IllegalArgumentException unwritable) {
      // Reported only for a current load, because the Spring cache then returns the value itself.
      cache.counters.loadFailures.increment();
      unsent = ApiFailures.invalid(unwritable);
      return Result.ok(Optional.empty());
    }
  }

  private Result<Optional<Bytes>> refused(Throwable thrown) {
    Throwable cause = ApiFailures.cause(thrown);
    String reason = "the loader of " + key + " failed: " + ApiFailures.reason(cause);
    cache.counters.loadFailures.increment();
    failure =
        cause instanceof ServiceException expected
            ? expected
            : new KringleException(KringleException.Kind.REFUSED, reason, cause);
    return Result.failed(Failure.Kind.REFUSED, "the loader of " + key + " failed");
  }

  private synchronized boolean tryHold(int bytes) {
    release(false);
    if (hasEnded) {
      return false;
    }
    unsent = cache.caches.pending.add(key, bytes).orElse(null);
    heldBytes = unsent == null ? bytes : 0;
    return unsent == null;
  }

  private synchronized void release(boolean isFinal) {
    hasEnded = hasEnded || isFinal;
    cache.caches.pending.remove(heldBytes);
    heldBytes = 0;
  }

  private KringleFuture<T> convert(Loads.Loaded result) {
    if (result instanceof Loads.Loaded.Shared shared) {
      return cache.decoded(
          cache.completed(shared.value()),
          value -> cache.decode(key, value).map(cache::completed).orElseGet(() -> retry(value)));
    }
    Optional<Outcome> outcome = ((Loads.Loaded.Own) result).outcome();
    if (outcome.equals(Optional.of(Outcome.STORED))) {
      cache.counters.puts.increment();
    } else {
      KringleException reason =
          outcome.isPresent()
              ? RejectionReasons.of(key, outcome.get())
              : Objects.requireNonNull(unsent);
      if (reason.kind() == KringleException.Kind.INVALID) {
        return cache.calls.failed(reason);
      }
      cache.counters.rejections.increment();
      cache.counters.warn(
          cache.calls.nanos(), "Returning a loaded value, although " + reason.getMessage());
    }
    return cache.completed(Objects.requireNonNull(loaded));
  }

  private KringleFuture<T> retry(Value value) {
    if (++unreadable == KringleCache.MAX_LOADS) {
      String reason = "other callers keep storing values for " + key + " that have another type";
      return cache.calls.failed(new KringleException(KringleException.Kind.INVALID, reason));
    }
    return cache.discard(key, value).onLoop().thenCompose(done -> start());
  }
}
