package io.kringle.caches.runtime;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.kringle.CacheLookup;
import io.kringle.CacheOptions;
import io.kringle.KringleFuture;
import io.kringle.caches.messages.CacheMessage.Value;
import io.kringle.node.spi.CallQueue;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps local, deserialized copies of the values of a distributed cache (a near cache). A value is
 * served until it reaches its maximum staleness or its key is written on this node. The next read
 * then asks the leader whether the value has changed, which also tells the leader that the key is
 * in use. Thread-safe.
 */
final class NearValues<T> {

  private static final int OVERHEAD_BYTES = 256;

  private final String name;
  private final CallQueue calls;
  private final LocalWrites writes;
  private final long maxStalenessNanos;
  private final Cache<String, Copy<T>> copies;

  /** A value, and its forms as a result, which a hit need not allocate. */
  record Copy<T>(
      T value,
      KringleFuture<T> result,
      KringleFuture<Optional<T>> optional,
      KringleFuture<CacheLookup<T>> lookup,
      long stamp,
      int bytes,
      long validUntil,
      int writes) {}

  NearValues(String name, CacheOptions.Near options, CallQueue calls, LocalWrites writes) {
    this.name = name;
    this.calls = calls;
    this.writes = writes;
    maxStalenessNanos = options.maxStaleness().toNanos();
    copies =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(options.maxBytes())
            .<String, Copy<T>>weigher(
                (key, copy) -> OVERHEAD_BYTES + 2 * key.length() + copy.bytes())
            .build();
  }

  /** Returns the copy of a key if it may be served. */
  @Nullable Copy<T> fresh(String key) {
    Copy<T> copy = copies.getIfPresent(key);
    return copy != null
            && copy.writes() == writes.count(name, key)
            && copy.validUntil() - calls.nanos() > 0
        ? copy
        : null;
  }

  /** Begins a read, before its request is sent. */
  Refresh refresh(String key) {
    return new Refresh(key);
  }

  /** The state of a key at the start of a read. Its response is at least as recent. */
  final class Refresh {
    private final String key;
    private final Optional<Copy<T>> known;
    private final long began = calls.nanos();
    private final int writesBefore;

    private Refresh(String key) {
      this.key = key;
      known = Optional.ofNullable(copies.getIfPresent(key));
      writesBefore = writes.count(name, key);
    }

    long knownStamp() {
      return known.map(Copy::stamp).orElse(0L);
    }

    /** Keeps the response, and returns its value. */
    Optional<T> complete(Optional<Value> found, Function<Value, Optional<T>> decoder) {
      Optional<Copy<T>> same =
          known.filter(copy -> found.isPresent() && found.get().stamp() == copy.stamp());
      Optional<T> value = same.map(Copy::value).or(() -> found.flatMap(decoder));
      if (value.isEmpty()) {
        copies.invalidate(key);
        return value;
      }
      Value stored = found.orElseThrow();
      long lifetime = TimeUnit.MILLISECONDS.toNanos(stored.remainingMillis());
      copies.put(
          key,
          new Copy<>(
              value.get(),
              calls.expose(CompletableFuture.completedFuture(value.get())),
              calls.expose(CompletableFuture.completedFuture(value)),
              calls.expose(CompletableFuture.completedFuture(new CacheLookup.Hit<>(value.get()))),
              stored.stamp(),
              same.map(Copy::bytes).orElse(stored.bytes().size()),
              began + Math.min(maxStalenessNanos, lifetime),
              writesBefore));
      return value;
    }
  }
}
