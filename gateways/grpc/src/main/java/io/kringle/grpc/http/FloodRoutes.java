package io.kringle.grpc.http;

import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.http.model.Parameter.duration;
import static io.kringle.http.route.Responses.ok;
import static io.kringle.http.route.RouteBuilder.post;

import io.kringle.PublishResult;
import io.kringle.grpc.Flood;
import io.kringle.grpc.FloodMesh;
import io.kringle.http.model.Utf8;
import io.kringle.http.route.Body;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.server.Response;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The HTTP route that sends a message to the flooding mesh. */
public final class FloodRoutes implements RouteProvider {
  private static final Duration DEFAULT_TIME_TO_LIVE = Duration.ofSeconds(30);

  @Override
  public String tag() {
    return "mesh";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        post(
                "flood",
                FloodPaths.FLOOD,
                PUBLISH,
                "sends a text to every peer of the [mesh](../guides/gateways.md)")
            .parameters(duration("ttl"))
            .statuses(200, 413, 415)
            .accepts(Body.TEXT)
            .returns(PublishResult.class)
            .to(FloodRoutes::flood));
  }

  private static CompletionStage<Response> flood(Request request) {
    Duration timeToLive = request.query().duration("ttl").orElse(DEFAULT_TIME_TO_LIVE);
    return request.read(
        Flood.MAX_MESSAGE_BYTES,
        body -> {
          String message =
              Utf8.decode(body)
                  .orElseThrow(() -> ProblemException.badRequest("the message is not UTF-8"));
          Flood flood = ProblemException.validated(() -> Flood.of(message, timeToLive));
          return ok(FloodMesh.of(request.node()).flood(flood));
        });
  }
}
