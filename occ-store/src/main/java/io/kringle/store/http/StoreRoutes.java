package io.kringle.store.http;

import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WRITE;
import static io.kringle.http.model.Parameter.duration;
import static io.kringle.http.model.Parameter.flag;
import static io.kringle.http.model.Parameter.integer;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.RouteBuilder.delete;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.post;
import static io.kringle.http.route.RouteBuilder.put;

import io.kringle.DeletedPage;
import io.kringle.KeyPage;
import io.kringle.http.model.Parameter;
import io.kringle.http.route.Body;
import io.kringle.http.route.IdempotencyKey;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Declares the HTTP endpoints of the key-value store. */
public final class StoreRoutes implements RouteProvider {
  private static final Parameter IF_MATCH = text("If-Match");
  private static final Parameter IF_NONE_MATCH = text("If-None-Match");
  private static final Parameter FENCING_TOKEN = integer(StoreJson.FENCE_HEADER);
  private static final Map<String, Body> EVENTS =
      Map.of(
          "put",
          Body.json(StoreJson.Entry.class),
          "deleted",
          Body.json(StoreJson.Entry.class),
          "current",
          Body.json(StoreJson.Marker.class),
          "reset",
          Body.json(StoreJson.Marker.class));

  @Override
  public String tag() {
    return "store";
  }

  @Override
  public List<Route> routes() {
    return Stream.of(prefixRoutes(), recordRoutes(), multiKeyRoutes())
        .flatMap(List::stream)
        .toList();
  }

  private static List<Route> prefixRoutes() {
    Parameter[] page = {
      text("prefix"), integer("limit"), text("after"), text("from"), flag("partial")
    };
    return List.of(
        get("listRecords", StorePaths.RECORDS, READ, "lists records [in key order](#key-prefixes)")
            .scope(Scope.QUERY)
            .parameters(page)
            .returns(StoreJson.Page.class)
            .to(PrefixHandlers::scan),
        get("listKeys", StorePaths.KEYS, READ, "lists keys without their values")
            .scope(Scope.QUERY)
            .parameters(page)
            .returns(KeyPage.class)
            .to(PrefixHandlers::scanKeys),
        get("countKeys", StorePaths.COUNT, READ, "counts the keys with a prefix")
            .scope(Scope.QUERY)
            .parameters(text("prefix"))
            .longRunning()
            .returns(StoreJson.Count.class)
            .to(PrefixHandlers::count),
        delete("deleteRecords", StorePaths.RECORDS, WRITE, "deletes the records with a prefix")
            .scope(Scope.QUERY)
            .parameters(text("prefix").required(), integer("limit"), text("after"))
            .statuses(200, 412)
            .headers(FENCING_TOKEN)
            .longRunning()
            .audited()
            .returns(DeletedPage.class)
            .to(PrefixHandlers::delete));
  }

  private static List<Route> recordRoutes() {
    return List.of(
        get("getRecord", StorePaths.RECORD, READ, "reads a [record](#records)")
            .parameters(flag("stale-ok"))
            .statuses(200, 304, 404, 412)
            .headers(IF_MATCH, IF_NONE_MATCH)
            .returns(Body.BYTES, 200)
            .responseHeaders("ETag", StoreJson.FENCE_HEADER, "Kringle-Read")
            .to(RecordHandlers::get),
        put("putRecord", StorePaths.RECORD, WRITE, "writes a record")
            .parameters(duration("ttl"), flag("keep-ttl"))
            .statuses(200, 201, 412, 413, 415)
            .headers(IF_MATCH, IF_NONE_MATCH, FENCING_TOKEN, IdempotencyKey.HEADER)
            .responseHeaders("ETag")
            .accepts(Body.BYTES)
            .returns(Body.NONE, 200, 201)
            .to(RecordHandlers::put),
        delete("deleteRecord", StorePaths.RECORD, WRITE, "deletes a record")
            .statuses(204, 404, 412)
            .headers(IF_MATCH, FENCING_TOKEN, IdempotencyKey.HEADER)
            .responseHeaders("ETag")
            .to(RecordHandlers::delete),
        post("incrementCounter", StorePaths.COUNTER, WRITE, "increments a [counter](#counters)")
            .parameters(integer("by"), duration("ttl"))
            .statuses(200, 409, 412, 413, 415)
            .headers(FENCING_TOKEN, IdempotencyKey.HEADER)
            .returns(StoreJson.Counter.class)
            .to(RecordHandlers::increment),
        get("getExpiry", StorePaths.EXPIRY, READ, "reads the [expiry](#expiry) of a record")
            .statuses(200, 404)
            .returns(StoreJson.Expiry.class)
            .responseHeaders("ETag")
            .to(RecordHandlers::getExpiry),
        put("setExpiry", StorePaths.EXPIRY, WRITE, "sets the expiry of a record")
            .parameters(duration("ttl").required())
            .statuses(204, 404, 412)
            .headers(IF_MATCH, FENCING_TOKEN, IdempotencyKey.HEADER)
            .responseHeaders("ETag")
            .to(RecordHandlers::putExpiry),
        delete("removeExpiry", StorePaths.EXPIRY, WRITE, "removes the expiry of a record")
            .statuses(204, 404, 412)
            .headers(IF_MATCH, FENCING_TOKEN, IdempotencyKey.HEADER)
            .responseHeaders("ETag")
            .to(RecordHandlers::deleteExpiry),
        get(
                "getFence",
                StorePaths.FENCE,
                READ,
                "reads a key's [fence](#fencing), the highest fencing token it has seen")
            .statuses(200, 404)
            .returns(StoreJson.Fence.class)
            .to(FenceHandlers::get),
        put(
                "raiseFence",
                StorePaths.FENCE,
                WRITE,
                "makes a key reject writes with older fencing tokens")
            .statuses(204, 412)
            .headers(FENCING_TOKEN.required(), IdempotencyKey.HEADER)
            .to(FenceHandlers::raise),
        delete(
                "removeFence",
                StorePaths.FENCE,
                WRITE,
                "makes a key forget its highest fencing token")
            .statuses(204, 412)
            .headers(FENCING_TOKEN, IdempotencyKey.HEADER)
            .to(FenceHandlers::remove));
  }

  private static List<Route> multiKeyRoutes() {
    return List.of(
        post(
                "batchRecords",
                StorePaths.BATCH,
                READ,
                "reads, writes and deletes [many records](#batches)")
            .scope(Scope.HANDLER, WRITE)
            .statuses(200, 412, 413, 415)
            .headers(FENCING_TOKEN, IdempotencyKey.HEADER, text(StoreJson.RESULTS_HEADER))
            .accepts(StoreJson.Batch.class)
            .returns(StoreJson.Results.class)
            .returns(Body.problem(StoreJson.BatchProblem.class), 400, 403, 412, 413, 503, 504)
            .to(BatchHandler::handle),
        post("transact", StorePaths.TRANSACTIONS, READ, "runs a [transaction](#transactions)")
            .scope(Scope.HANDLER, WRITE, PUBLISH)
            .statuses(200, 412, 413, 415)
            .headers(FENCING_TOKEN, IdempotencyKey.HEADER)
            .accepts(StoreJson.Transaction.class)
            .returns(StoreJson.Results.class)
            .returns(Body.problem(StoreJson.TransactionProblem.class), 412)
            .to(TransactionHandler::handle),
        get(
                "watchRecords",
                StorePaths.WATCH,
                READ,
                "[watches](#watching-records) a key or a prefix")
            .scope(Scope.QUERY)
            .parameters(text("key"), text("prefix"))
            .headers(text("Last-Event-ID"))
            .events(WatchStream.GAUGE, EVENTS)
            .to(WatchStream::open));
  }
}
