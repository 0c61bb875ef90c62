package io.kringle.leases.http;

import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.http.model.Parameter.integer;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.Responses.ok;
import static io.kringle.http.route.RouteBuilder.get;

import io.kringle.KringleSingletons;
import io.kringle.SingletonStatus;
import io.kringle.http.route.Request;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import io.kringle.http.server.Response;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The HTTP endpoint that lists singletons, which are background jobs with a fixed number of
 * instances.
 */
public final class SingletonRoutes implements RouteProvider {
  @Override
  public String tag() {
    return "singletons";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        get(
                "listSingletons",
                LeasePaths.SINGLETONS,
                MONITOR,
                "lists the instance slots of the [singleton jobs](#leases)")
            .scope(Scope.HANDLER)
            .parameters(text("prefix"), text("after"), integer("limit"))
            .returns(LeaseJson.SlotPage.class)
            .to(SingletonRoutes::list));
  }

  private static CompletionStage<Response> list(Request request) {
    PageQuery page = PageQuery.of(request, KringleSingletons.MAX_PAGE);
    String prefix = request.listedPrefix();
    return ok(
        request
            .after(request.node().singletons().list(prefix, page.after(), page.limit()))
            .thenApply(found ->
                new LeaseJson.SlotPage(
                    found.stream().flatMap(LeaseJson.Slot::allOf).toList(),
                    page.next(found, SingletonStatus::name))));
  }
}
