package io.kringle.node.permissions;

import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WRITE;

import io.kringle.CacheLookup;
import io.kringle.CacheOptions;
import io.kringle.KringleCache;
import io.kringle.KringleCaches;
import io.kringle.TypeToken;
import io.kringle.common.access.Role;
import io.kringle.node.permissions.Operation.Caller;
import io.kringle.node.permissions.Operation.Scope;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The rows of the permission matrix for caches. */
record CacheOperations(Operations table) {
  /** Long enough for a renewal. */
  private static final Duration SLOW_LOAD = Duration.ofMillis(1_500);

  void add() {
    cached("get", cache -> cache.get("key"), READ);
    cached("get that hits", cache -> cache.get("key", key -> "loaded"), READ);
    cached("lookUp", cache -> cache.lookUp("key"), READ);
    cached("put", cache -> cache.put("key", "new"), WRITE);
    cached("putIfAbsent", cache -> cache.putIfAbsent("key", "new"), WRITE);
    cached("invalidate", cache -> cache.invalidate("key"), WRITE);
    cached("clear", KringleCache::clear, WRITE);
    table.add("caches.list", Scope.NAME, at -> at.client().caches().list(at.name()), MONITOR);
    loading(
        "after a lookup",
        at ->
            cache(at)
                .lookUp("missing")
                .thenCompose(found ->
                    found instanceof CacheLookup.Miss<String> miss
                        ? miss.fill("loaded")
                        : CompletableFuture.completedFuture(false)));
    loading("slow", at -> cache(at).getAsync("key", key -> later(at)));
    loading(
        "too large",
        at ->
            at.client()
                .caches()
                .cache(at.name(), new TypeToken<byte[]>() {}, CacheOptions.DEFAULT)
                .get("key", key -> new byte[KringleCaches.MAX_VALUE_BYTES + 1]));
  }

  private static KringleCache<String> cache(Caller at) {
    return at.client().caches().cache(at.name(), String.class);
  }

  private static CompletionStage<String> later(Caller at) {
    CompletableFuture<String> value = new CompletableFuture<>();
    at.member().clock().after(SLOW_LOAD, () -> value.complete("loaded"));
    return value;
  }

  /** Adds an operation on a cache in which a member has stored a value. */
  private void cached(
      String title, Function<KringleCache<String>, CompletionStage<?>> run, Role role) {
    table.add(
        "cache." + title,
        Scope.NAME,
        at ->
            at.member()
                .caches()
                .cache(at.name(), String.class)
                .put("key", "value")
                .thenCompose(stored -> run.apply(cache(at))),
        role);
  }

  private void loading(String title, Function<Caller, CompletionStage<?>> run) {
    table.add("cache.load, " + title, Scope.NAME_WITH_ALL_ROLES, run, READ, WRITE);
  }
}
