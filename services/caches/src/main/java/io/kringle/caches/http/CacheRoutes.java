package io.kringle.caches.http;

import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WRITE;
import static io.kringle.http.model.Parameter.duration;
import static io.kringle.http.model.Parameter.flag;
import static io.kringle.http.model.Parameter.integer;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.ProblemException.validated;
import static io.kringle.http.route.Responses.noContent;
import static io.kringle.http.route.Responses.ok;
import static io.kringle.http.route.Responses.problem;
import static io.kringle.http.route.RouteBuilder.delete;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.put;

import io.kringle.CacheOptions;
import io.kringle.KringleCache;
import io.kringle.KringleCaches;
import io.kringle.Names;
import io.kringle.http.route.Body;
import io.kringle.http.route.Parameters;
import io.kringle.http.route.Request;
import io.kringle.http.route.Responses;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import io.kringle.http.server.Response;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The HTTP endpoints that read, write, list and clear caches. */
public final class CacheRoutes implements RouteProvider {
  @Override
  public String tag() {
    return "caches";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        get("listCaches", CachePaths.CACHES, MONITOR, "lists the [caches](#caches)")
            .scope(Scope.HANDLER)
            .parameters(text("prefix"))
            .returns(CacheJson.Listing.class)
            .to(CacheRoutes::list),
        delete("clearCache", CachePaths.CACHE, WRITE, "removes all entries of a cache")
            .parameters(flag("all").required())
            .longRunning()
            .audited()
            .returns(CacheJson.Cleared.class)
            .to(CacheRoutes::clear),
        get("getCacheEntry", CachePaths.ENTRY, READ, "reads a cached value")
            .statuses(200, 404)
            .returns(Body.BYTES, 200)
            .to((request, name, key) -> request.readingValue(() -> read(request, name, key))),
        put("putCacheEntry", CachePaths.ENTRY, WRITE, "stores a value in a cache")
            .parameters(duration("ttl"), integer("max-bytes"))
            .statuses(204, 413, 415, 507)
            .accepts(Body.BYTES)
            .to(CacheRoutes::write),
        delete("invalidateCacheEntry", CachePaths.ENTRY, WRITE, "invalidates a key of a cache")
            .statuses(204)
            .to((request, name, key) -> noContent(cache(request, name).invalidate(key))));
  }

  private static KringleCache<byte[]> cache(Request request, String name) {
    return cache(request, name, CacheOptions.DEFAULT);
  }

  private static KringleCache<byte[]> cache(Request request, String name, CacheOptions options) {
    return validated(() -> request.node().caches().cache(name, byte[].class, options));
  }

  private static CompletionStage<Response> list(Request request) {
    String prefix = request.listedPrefix();
    return ok(
        request.after(request.node().caches().list(prefix)).thenApply(CacheJson.Listing::new));
  }

  /** Needs a flag, because clients and proxies may drop an empty key together with its slash. */
  private static CompletionStage<Response> clear(Request request, String name) {
    if (!request.query().flag("all")) {
      throw badRequest("the path has no key; to remove all entries of the cache, add ?all");
    }
    return ok(cache(request, name).clear().thenApply(CacheJson.Cleared::new));
  }

  private static CompletionStage<Response> read(Request request, String name, String key) {
    return request
        .after(cache(request, name).get(key))
        .thenApply(value ->
            value
                .map(Responses::bytes)
                .orElseGet(() -> problem(404, "nothing is cached under " + Names.abbreviate(key))));
  }

  private static CompletionStage<Response> write(Request request, String name, String key) {
    KringleCache<byte[]> cache = cache(request, name, options(request.query()));
    return noContent(request.read(KringleCaches.MAX_VALUE_BYTES, value -> cache.put(key, value)));
  }

  private static CacheOptions options(Parameters query) {
    CacheOptions timed =
        query
            .duration("ttl", Duration.ofMillis(1), CacheOptions.MAX_TTL)
            .map(CacheOptions.DEFAULT::withTtl)
            .orElse(CacheOptions.DEFAULT);
    return query
        .text("max-bytes")
        .map(text -> timed.withMaxBytes(Parameters.number("max-bytes", text, 1)))
        .orElse(timed);
  }
}
