package io.kringle.store.http;

import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WRITE;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.Responses.ok;
import static io.kringle.http.route.Responses.problem;
import static io.kringle.http.route.RouteBuilder.delete;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.post;
import static io.kringle.http.route.RouteBuilder.put;

import io.kringle.IndexField;
import io.kringle.IndexQuery;
import io.kringle.IndexStatus;
import io.kringle.KringleMap;
import io.kringle.MismatchPage;
import io.kringle.Names;
import io.kringle.common.access.Role;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.RequestJson;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import io.kringle.http.server.Response;
import io.kringle.store.GatewayStore;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The HTTP endpoints of secondary indexes. A token must cover the whole map. */
public final class IndexRoutes implements RouteProvider {
  private static final int MAX_BODY_BYTES = 64 << 10;

  @Override
  public String tag() {
    return "indexes";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        get(
                "listIndexes",
                StorePaths.INDEXES,
                READ,
                "lists the [indexes](#indexes) of a map, or of all")
            .scope(Scope.HANDLER)
            .parameters(text("map"))
            .longRunning()
            .returns(IndexJson.IndexList.class)
            .to(IndexRoutes::list),
        put("declareIndex", StorePaths.INDEX, WRITE, "declares an index")
            .scope(Scope.HANDLER)
            .statuses(200, 413, 415)
            .audited()
            .accepts(IndexJson.Declaration.class)
            .returns(IndexJson.Declared.class)
            .to(IndexRoutes::declare),
        delete("dropIndex", StorePaths.INDEX, WRITE, "drops an index")
            .scope(Scope.HANDLER)
            .statuses(204, 404)
            .audited()
            .to(IndexRoutes::drop),
        post("queryIndex", StorePaths.QUERY, READ, "finds or counts records through an index")
            .scope(Scope.HANDLER)
            .statuses(200, 404, 413, 415)
            .longRunning()
            .accepts(IndexJson.Query.class)
            .returns(IndexJson.Matches.class)
            .to(IndexRoutes::query),
        get(
                "listMismatches",
                StorePaths.MISMATCHES,
                READ,
                "lists the records that an index cannot hold")
            .scope(Scope.HANDLER)
            .parameters(text("after"))
            .statuses(200, 404)
            .returns(MismatchPage.class)
            .to((request, map, index) ->
                ok(map(request, READ, map).mismatches(index, request.query().text("after")))));
  }

  private static KringleMap<byte[]> map(Request request, Role role, String name) {
    ProblemException.forbidIf(request.caller().keyDenial(role, name + '/'));
    return ProblemException.validated(() -> request.node().store().map(name, byte[].class));
  }

  private static CompletionStage<Response> list(Request request) {
    CompletionStage<List<IndexStatus>> visible =
        request
            .query()
            .text("map")
            .<CompletionStage<List<IndexStatus>>>map(name -> map(request, READ, name).indexes())
            .orElseGet(() ->
                request
                    .node()
                    .feature(GatewayStore.class)
                    .indexes()
                    .thenApply(all ->
                        all.stream()
                            .filter(
                                it -> request.caller().keyDenial(READ, it.map() + '/').isEmpty())
                            .toList()));
    return ok(visible.thenApply(IndexJson.IndexList::new));
  }

  private static CompletionStage<Response> declare(Request request, String name, String index) {
    KringleMap<byte[]> map = map(request, WRITE, name);
    return request.read(
        MAX_BODY_BYTES,
        body -> {
          IndexField[] fields =
              RequestJson.parse(body, IndexJson.Declaration.class).fields().stream()
                  .map(IndexRoutes::field)
                  .toArray(IndexField[]::new);
          return ok(map.index(index, fields).thenApply(IndexJson.Declared::new));
        });
  }

  private static IndexField field(IndexJson.Field json) {
    IndexField.Type type =
        Arrays.stream(IndexField.Type.values())
            .filter(each -> each.name().toLowerCase(Locale.ROOT).equals(json.type()))
            .findFirst()
            .orElseThrow(() ->
                ProblemException.badRequest(
                    "the type of a field must be text, number, boolean or time, was "
                        + Names.abbreviate(json.type())));
    return ProblemException.validated(() -> new IndexField(json.path(), type));
  }

  private static CompletionStage<Response> drop(Request request, String name, String index) {
    return map(request, WRITE, name)
        .dropIndex(index)
        .thenApply(existed ->
            existed
                ? Response.of(204)
                : problem(
                    404,
                    "the map "
                        + Names.abbreviate(name)
                        + " has no index "
                        + Names.abbreviate(index)));
  }

  private static CompletionStage<Response> query(Request request, String name, String index) {
    KringleMap<byte[]> map = map(request, READ, name);
    return request.read(
        MAX_BODY_BYTES,
        body -> {
          IndexJson.Query json = RequestJson.parse(body, IndexJson.Query.class);
          IndexQuery query = ProblemException.validated(() -> parse(index, json));
          if (json.count().orElse(false)) {
            return ok(
                map.count(query)
                    .thenApply(count ->
                        new IndexJson.Matches(
                            Optional.empty(), Optional.empty(), Optional.of(count))));
          }
          return ok(
              request
                  .after(request.node().feature(GatewayStore.class).query(name, query))
                  .thenApply(page ->
                      new IndexJson.Matches(
                          Optional.of(page.entries().stream().map(PrefixHandlers::entry).toList()),
                          page.next(),
                          Optional.empty())));
        });
  }

  private static IndexQuery parse(String index, IndexJson.Query json) {
    if ((json.atLeast().isPresent() && json.greaterThan().isPresent())
        || (json.atMost().isPresent() && json.lessThan().isPresent())) {
      throw new IllegalArgumentException("a query may have one lower bound and one upper bound");
    }
    IndexQuery query =
        IndexQuery.on(index).equalTo(json.equal().orElse(List.of()).toArray()).after(json.after());
    query = json.atLeast().map(query::atLeast).orElse(query);
    query = json.greaterThan().map(query::greaterThan).orElse(query);
    query = json.atMost().map(query::atMost).orElse(query);
    query = json.lessThan().map(query::lessThan).orElse(query);
    query = json.limit().map(query::limit).orElse(query);
    return json.descending().orElse(false) ? query.descending() : query;
  }
}
