package io.kringle.http.work;

import static io.kringle.common.access.Role.WORK;
import static io.kringle.http.model.Parameter.duration;
import static io.kringle.http.model.Parameter.flag;
import static io.kringle.http.model.Parameter.integer;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.RouteBuilder.delete;
import static io.kringle.http.route.RouteBuilder.post;
import static io.kringle.http.route.RouteBuilder.put;

import io.kringle.KringleQueue;
import io.kringle.ServiceException;
import io.kringle.http.model.WorkJson;
import io.kringle.http.route.Body;
import io.kringle.http.route.Request;
import io.kringle.http.route.Responses;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import io.kringle.http.server.Response;
import io.kringle.http.work.StreamRequest.Action;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The HTTP endpoints by which a worker or consumer reports about its event stream, on any node. */
public final class WorkRoutes implements RouteProvider {
  static final String PATH = "/v1/work";

  private static final String STREAM = PATH + "/{stream}";

  private static final int MIN_BODY_LIMIT =
      Math.max(ServiceException.MAX_BODY_BYTES, KringleQueue.MAX_RESULT_BYTES);

  @Override
  public String tag() {
    return "work";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        post(
                "reportResult",
                STREAM + "/{number}",
                WORK,
                "[reports](#results) the result of a call, task or message")
            .scope(Scope.HANDLER)
            .parameters(
                flag("failed"),
                flag("no-retry"),
                duration("retry-after"),
                text("error"),
                flag("returned"),
                flag("upto"))
            .statuses(204, 404, 413, 415)
            .variables(integer("number"))
            .accepts(Body.BYTES)
            .to((request, stream, item) -> report(request, Action.REPORT, stream, item)),
        post("reportResults", STREAM, WORK, "[reports](#results) many results")
            .scope(Scope.HANDLER)
            .statuses(200, 404, 413, 415)
            .accepts(WorkJson.ItemResults.class)
            .returns(WorkJson.Reported.class)
            .to((request, stream) -> report(request, Action.REPORT_ALL, stream, "")),
        post(
                "sendHeartbeat",
                STREAM + "/{number}/heartbeat",
                WORK,
                "[restarts the timeout](#working-on-tasks) of a task")
            .scope(Scope.HANDLER)
            .statuses(204, 404)
            .variables(integer("number"))
            .to((request, stream, item) ->
                send(request, Action.HEARTBEAT, stream, item, new byte[0])),
        put("keepWorker", STREAM, WORK, "tells the node that a worker is [alive](#heartbeats)")
            .scope(Scope.HANDLER)
            .statuses(204, 404)
            .to((request, stream) -> send(request, Action.HEARTBEAT, stream, "", new byte[0])),
        delete(
                "closeWorker",
                STREAM,
                WORK,
                "[closes](#stopping) a worker's event stream gracefully")
            .scope(Scope.HANDLER)
            .statuses(204, 404)
            .to((request, stream) -> send(request, Action.CLOSE, stream, "", new byte[0])));
  }

  /** Only the stream knows the limit of its results. */
  private static CompletionStage<Response> report(
      Request request, Action action, String stream, String item) {
    int maxBytes = Math.max(request.context().settings().maxValueBytes(), MIN_BODY_LIMIT);
    return Responses.catching(
            () -> request.read(maxBytes, body -> send(request, action, stream, item, body)))
        .exceptionally(Responses::failure)
        .thenCompose(response ->
            response.status() == 413
                    && action == Action.REPORT
                    && request.query().text("error").isEmpty()
                ? send(request, Action.REPORT_TOO_LARGE, stream, item, new byte[0])
                    .handle((told, failure) -> response)
                : CompletableFuture.completedFuture(response));
  }

  private static CompletionStage<Response> send(
      Request request, Action action, String stream, String item, byte[] body) {
    return StreamRegistry.of(request.context())
        .send(
            new StreamRequest(
                action, stream, request.caller().id(), item, request.http().uri(), body));
  }
}
