package io.kringle.http.openapi;

import static io.kringle.http.route.RouteBuilder.get;

import io.kringle.common.access.Role;
import io.kringle.http.RouteTable;
import io.kringle.http.model.HttpJson;
import io.kringle.http.route.Body;
import io.kringle.http.route.ContentType;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import io.kringle.http.server.Response;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The route that serves the OpenAPI document to any caller with a valid token. */
public final class OpenApiRoutes implements RouteProvider {
  /**
   * Generated for the first request, on its own thread so that other connections are not delayed.
   */
  private static final class Document {
    static final CompletableFuture<byte[]> JSON =
        CompletableFuture.supplyAsync(
            () -> HttpJson.write(OpenApi.describe(RouteTable.PROVIDERS)),
            task -> new Thread(task, "kringle-openapi").start());
  }

  @Override
  public String tag() {
    return "node";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        get(
                "getOpenApi",
                "/v1/openapi.json",
                Role.READ,
                "describes all routes in [OpenAPI](#openapi)")
            .scope(Scope.HANDLER, Role.WRITE, Role.PUBLISH, Role.WORK, Role.MONITOR)
            .returns(Body.json(Object.class), 200)
            .to(request ->
                request
                    .after(Document.JSON)
                    .thenApply(json -> Response.of(200, ContentType.JSON, json))));
  }
}
