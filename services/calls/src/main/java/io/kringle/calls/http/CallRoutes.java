package io.kringle.calls.http;

import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.common.access.Role.WORK;
import static io.kringle.http.model.Parameter.duration;
import static io.kringle.http.model.Parameter.flag;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.post;

import io.kringle.CallOptions;
import io.kringle.KringleService;
import io.kringle.http.model.ServiceErrorJson;
import io.kringle.http.model.WorkJson;
import io.kringle.http.route.Body;
import io.kringle.http.route.IdempotencyKey;
import io.kringle.http.route.Request;
import io.kringle.http.route.Responses;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.server.Response;
import io.kringle.http.work.WorkStreams;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The HTTP endpoints for calling a service, and for providing one from an HTTP client. */
public final class CallRoutes implements RouteProvider {

  @Override
  public String tag() {
    return "services";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        post("callService", CallPaths.CALL, PUBLISH, "calls a [service](#services) by key")
            .parameters(duration("timeout"))
            .statuses(200, 404, 413, 415, 422, 429, 502)
            .messageHeaders(IdempotencyKey.HEADER)
            .accepts(Body.BYTES)
            .returns(Body.BYTES, 200)
            .returns(Body.problem(ServiceErrorJson.class), 422)
            .to(CallRoutes::call),
        get("serveCalls", CallPaths.SERVICE, WORK, "[hosts](#serving) a service")
            .parameters(
                WorkStreams.parameters(
                    duration("deduplicate"), flag("idempotent"), text("needs"), flag("anywhere")))
            .statuses(200, 409, 429)
            .events(WorkStreams.GAUGE, WorkStreams.events("request", WorkJson.Call.class))
            .to(ClientServices::open));
  }

  private static CompletionStage<Response> call(Request request, String service, String key) {
    Optional<String> id = IdempotencyKey.text(request);
    CallOptions timeout = CallOptions.timeout(request.timeout()).headers(request.messageHeaders());
    CallOptions options = id.map(timeout::idempotencyKey).orElse(timeout);
    KringleService<byte[], byte[]> calls =
        request.node().services().service(service, byte[].class, byte[].class);
    return request
        .read(body -> calls.call(key, body, options))
        .thenApply(Responses::bytes)
        .exceptionally(Responses::callFailure);
  }
}
