package io.kringle.http.admin;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.ProblemException.conflicting;
import static io.kringle.http.route.Responses.json;
import static io.kringle.http.route.Responses.ok;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.post;

import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.RingJson;
import io.kringle.http.route.Body;
import io.kringle.http.route.Request;
import io.kringle.http.route.RequestJson;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.server.Response;
import io.kringle.spi.MoveService;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The HTTP endpoints that change the id of a node, to balance the data. */
public final class MoveRoutes implements RouteProvider {

  @Override
  public String tag() {
    return "moves";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        get("getMove", AdminPaths.MOVE, MONITOR, "returns a member's progress in [moving](#moving)")
            .statuses(200, 404, 409)
            .returns(MoveService.Status.class)
            .to((request, node) -> ok(conflicting(moves(request).status(node)))),
        post("startMove", AdminPaths.MOVE, ADMIN, "moves a member to another id")
            .statuses(202, 404, 409, 413, 415)
            .accepts(RingJson.MoveRequest.class)
            .returns(Body.json(MoveService.Status.class), 202)
            .to((request, node) -> request.read(body -> start(moves(request), node, body))));
  }

  private static MoveService moves(Request request) {
    return request.node().feature(MoveService.class);
  }

  private static CompletionStage<Response> start(MoveService moves, String node, byte[] body) {
    RingJson.MoveRequest move = RequestJson.parse(body, RingJson.MoveRequest.class);
    String target = move.target().orElseThrow(() -> badRequest("target is required"));
    return conflicting(moves.start(node, target, NodeRoutes.timeout(move.timeout())))
        .thenApply(status -> json(202, status));
  }
}
