package io.kringle.store.http;

import static io.kringle.auth.Role.READ;
import static io.kringle.auth.Role.WRITE;
import static io.kringle.http.route.RouteBuilder.delete;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.post;
import static io.kringle.http.route.RouteBuilder.put;

import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import java.util.List;

/** Declares the HTTP endpoints of the key-value store. */
public final class StoreRoutes implements RouteProvider {
  private static final String KEY = "/v1/kv/{key...:KEY}";
  private static final String EXPIRY = "/v1/expiry/{key...:KEY}";
  private static final String FENCE = "/v1/fences/{key...:KEY}";

  @Override
  public List<Route> routes() {
    return List.of(
        get("/v1/kv", READ, "lists records, [page by page](#records)")
            .scope(Scope.QUERY)
            .parameters("prefix", "limit", "after")
            .to(RecordHandlers::scan),
        get(KEY, READ, "reads a [record](#records)")
            .parameters("stale-ok")
            .statuses(200, 304, 404, 412)
            .to(RecordHandlers::get),
        put(KEY, WRITE, "writes a record")
            .parameters("ttl")
            .statuses(200, 201, 412, 413, 415)
            .to(RecordHandlers::put),
        delete(KEY, WRITE, "deletes a record").statuses(204, 404, 412).to(RecordHandlers::delete),
        post("/v1/counters/{key...:KEY}", WRITE, "increments a [counter](#counters)")
            .parameters("by")
            .statuses(200, 409, 412, 413, 415)
            .to(RecordHandlers::increment),
        get(EXPIRY, READ, "reads the [expiry](#expiry) of a record")
            .statuses(200, 404)
            .to(RecordHandlers::getExpiry),
        put(EXPIRY, WRITE, "sets the expiry of a record")
            .parameters("ttl")
            .statuses(204, 404, 412)
            .to(RecordHandlers::putExpiry),
        delete(EXPIRY, WRITE, "removes the expiry of a record")
            .statuses(204, 404, 412)
            .to(RecordHandlers::deleteExpiry),
        get(FENCE, READ, "reads the [fence](#fencing) of a key")
            .statuses(200, 404)
            .to(FenceHandlers::get),
        put(FENCE, WRITE, "raises the fence of a key").statuses(204, 412).to(FenceHandlers::raise),
        delete(FENCE, WRITE, "removes the fence of a key")
            .statuses(204, 412)
            .to(FenceHandlers::remove),
        post("/v1/kv:batch", READ, "reads, writes and deletes [many records](#batches)")
            .scope(Scope.HANDLER, WRITE)
            .statuses(200, 413, 415)
            .to(BatchHandler::handle),
        get("/v1/watch", READ, "[watches](#watching-records) a key or a prefix")
            .scope(Scope.QUERY)
            .events(WatchStream.GAUGE)
            .parameters("key", "prefix")
            .to(WatchStream::open));
  }
}
