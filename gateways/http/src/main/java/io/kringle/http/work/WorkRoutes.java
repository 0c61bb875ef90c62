package io.kringle.http.work;

import static io.kringle.auth.Role.WORK;
import static io.kringle.http.route.Responses.noContentOr404;
import static io.kringle.http.route.RouteBuilder.delete;
import static io.kringle.http.route.RouteBuilder.post;

import io.kringle.UnfinishedException;
import io.kringle.http.model.Utf8;
import io.kringle.http.route.Parameters;
import io.kringle.http.route.Request;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import io.kringle.http.server.Response;
import io.kringle.spi.ClientFailureException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The routes by which an HTTP worker posts results and closes its stream. */
public final class WorkRoutes implements RouteProvider {
  @Override
  public List<Route> routes() {
    return List.of(
        post("/v1/work/{stream}/{number}", WORK, "reports the result of a call or task")
            .scope(Scope.HANDLER)
            .parameters("failed", "returned")
            .statuses(204, 404, 413, 415)
            .to(WorkRoutes::reply),
        delete("/v1/work/{stream}", WORK, "[closes](#serving) a worker's event stream gracefully")
            .scope(Scope.HANDLER)
            .statuses(204, 404)
            .to(WorkRoutes::retire));
  }

  private static CompletionStage<Response> reply(Request request, String stream, String item) {
    long number = Parameters.number("the item number", item, 1);
    boolean isFailed = request.query().flag("failed");
    boolean isReturned = request.query().flag("returned");
    WorkStreams.Session session = WorkStreams.find(request, stream);
    return noContentOr404(
        request.read(
            session.maxResultBytes(),
            body -> {
              boolean isRecorded;
              if (isFailed) {
                String reason = Utf8.decode(body).orElse("the HTTP worker failed");
                isRecorded = session.worker().fail(number, new ClientFailureException(reason));
              } else if (isReturned) {
                // The worker gets no more items, or it would receive this one again forever.
                session.retire().run();
                isRecorded =
                    session
                        .worker()
                        .fail(
                            number, UnfinishedException.notStarted("the HTTP worker declined it"));
              } else {
                isRecorded = session.worker().complete(number, body);
              }
              return CompletableFuture.completedFuture(isRecorded);
            }),
        "no caller is waiting for the result of item " + number);
  }

  private static CompletionStage<Response> retire(Request request, String stream) {
    WorkStreams.find(request, stream).retire().run();
    return CompletableFuture.completedFuture(Response.of(204));
  }
}
