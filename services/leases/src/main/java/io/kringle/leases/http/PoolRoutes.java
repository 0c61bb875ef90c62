package io.kringle.leases.http;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.common.access.Role.WORK;
import static io.kringle.http.model.Parameter.integer;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.ProblemException.validated;
import static io.kringle.http.route.Responses.noContent;
import static io.kringle.http.route.Responses.ok;
import static io.kringle.http.route.RouteBuilder.delete;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.post;
import static io.kringle.http.route.RouteBuilder.put;

import io.kringle.DetachedLease;
import io.kringle.KringlePool;
import io.kringle.PoolStatus;
import io.kringle.http.route.Body;
import io.kringle.http.route.IdempotencyKey;
import io.kringle.http.route.Request;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import io.kringle.http.server.Response;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The HTTP endpoints that manage pools of leasable resources. {@link LeaseRoutes} renews and
 * releases their leases.
 */
public final class PoolRoutes implements RouteProvider {
  @Override
  public String tag() {
    return "pools";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        get(
                "listPools",
                LeasePaths.POOLS,
                MONITOR,
                "lists the names of the [pools](#leases) of leasable resources")
            .scope(Scope.HANDLER)
            .parameters(text("prefix"), text("after"), integer("limit"))
            .returns(LeaseJson.PoolPage.class)
            .to(PoolRoutes::list),
        get("getPool", LeasePaths.POOL, MONITOR, "lists the resources of a pool and their holders")
            .parameters(text("after"), integer("limit"))
            .returns(LeaseJson.ResourcePage.class)
            .to(PoolRoutes::show),
        post("acquireFromPool", LeasePaths.POOL, WORK, "leases any free resource of a pool")
            .parameters(Acquisition.PARAMETERS)
            .headers(IdempotencyKey.HEADER)
            .statuses(201, 409)
            .longRunning()
            .returns(Body.json(DetachedLease.class), 201)
            .responseHeaders("Location")
            .to((request, name) ->
                Acquisition.serve(request, name, true, pool(request, name)::acquireDetached)),
        put("addPoolResource", LeasePaths.RESOURCE, ADMIN, "adds a leasable resource to a pool")
            .statuses(204)
            .to((request, name, resource) -> noContent(pool(request, name).add(resource))),
        delete(
                "removePoolResource",
                LeasePaths.RESOURCE,
                ADMIN,
                "removes a leasable resource from a pool")
            .statuses(204)
            .to((request, name, resource) -> noContent(pool(request, name).remove(resource))));
  }

  private static KringlePool pool(Request request, String name) {
    return validated(() -> request.node().leases().pool(name));
  }

  private static CompletionStage<Response> list(Request request) {
    PageQuery page = PageQuery.of(request);
    String prefix = request.listedPrefix();
    return ok(
        request
            .after(request.node().leases().pools(prefix, page.after(), page.limit()))
            .thenApply(names -> new LeaseJson.PoolPage(names, page.next(names, name -> name))));
  }

  private static CompletionStage<Response> show(Request request, String name) {
    PageQuery page = PageQuery.of(request);
    return ok(
        request
            .after(pool(request, name).status(page.after(), page.limit()))
            .thenApply(pool ->
                new LeaseJson.ResourcePage(
                    pool, page.next(pool.resources(), PoolStatus.Member::resource))));
  }
}
