package io.kringle.peers.http;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.http.model.Parameter.duration;
import static io.kringle.http.route.Responses.noContent;
import static io.kringle.http.route.Responses.noContentOr404;
import static io.kringle.http.route.Responses.ok;
import static io.kringle.http.route.RouteBuilder.delete;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.post;
import static io.kringle.http.route.RouteBuilder.put;

import io.kringle.KringlePeers;
import io.kringle.http.model.ServiceErrorJson;
import io.kringle.http.route.Body;
import io.kringle.http.route.Request;
import io.kringle.http.route.Responses;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.server.Response;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The HTTP endpoints that list and remember peers, and send requests to them. */
public final class PeerRoutes implements RouteProvider {
  @Override
  public String tag() {
    return "peers";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        get(
                "listPeers",
                PeerPaths.PEERS,
                MONITOR,
                "lists this node's connected and remembered peers")
            .returns(PeerListing.class)
            .to(PeerRoutes::list),
        put("rememberPeer", PeerPaths.PEER, ADMIN, "makes this node remember a peer")
            .statuses(204, 429)
            .to((request, id) -> noContent(request.node().peers().remember(id))),
        delete("forgetPeer", PeerPaths.PEER, ADMIN, "makes this node forget a peer")
            .statuses(204, 404)
            .to((request, id) ->
                noContentOr404(
                    request.node().peers().forget(id), "node " + id + " is not remembered")),
        post("requestPeer", PeerPaths.REQUESTS, PUBLISH, "sends a request to a peer's handler")
            .parameters(duration("timeout"))
            .statuses(200, 404, 413, 415, 422, 429, 502)
            .accepts(Body.BYTES)
            .returns(Body.BYTES, 200)
            .returns(Body.problem(ServiceErrorJson.class), 422)
            .to(PeerRoutes::request));
  }

  private static CompletionStage<Response> list(Request request) {
    return ok(request.after(request.node().peers().list()).thenApply(PeerListing::new));
  }

  private static CompletionStage<Response> request(Request request, String id) {
    Duration timeout = request.timeout();
    return request
        .read(
            KringlePeers.MAX_MESSAGE_BYTES,
            body ->
                request
                    .node()
                    .peers()
                    .connect(id)
                    .thenCompose(channel -> {
                      try (channel) {
                        return channel.request(body, timeout);
                      }
                    }))
        .thenApply(Responses::bytes)
        .exceptionally(Responses::callFailure);
  }
}
