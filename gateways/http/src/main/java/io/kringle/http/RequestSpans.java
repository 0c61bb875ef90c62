package io.kringle.http;

import io.kringle.Headers;
import io.kringle.http.route.Request;
import io.kringle.http.route.Responses;
import io.kringle.http.route.Route;
import io.kringle.http.server.Response;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Observes the requests to the API as server spans, by OpenTelemetry's conventions for HTTP. A span
 * names the route and not the path, which may contain a key.
 */
record RequestSpans(ObservationRegistry registry) {
  private static final int FIRST_SERVER_ERROR = 500;

  /** Calls a handler within a span. Probes, files and endless streams have none. */
  CompletionStage<Response> observe(
      Route route, Request request, Function<Request, CompletionStage<Response>> handler) {
    if (registry.isNoop() || route.isStream() || !route.path().segments().get(0).equals("v1")) {
      return handler.apply(request);
    }
    Observation span = start(route, request);
    return Responses.catching(() -> handler.apply(request.within(span)))
        .exceptionally(Responses::failure)
        .thenApply(response -> {
          request.thread().execute(() -> stop(span, response.status()));
          return response;
        });
  }

  private Observation start(Route route, Request request) {
    ReceiverContext<Headers> context =
        new ReceiverContext<>((headers, name) -> headers.get(name).orElse(null), Kind.SERVER);
    context.setCarrier(request.traceContext());
    String method = request.http().method().name();
    return Observation.createNotStarted("kringle.http.server", () -> context, registry)
        .contextualName(method + " " + route.path())
        .lowCardinalityKeyValue("http.request.method", method)
        .lowCardinalityKeyValue("http.route", route.path().toString())
        .start();
  }

  private static void stop(Observation span, int status) {
    span.lowCardinalityKeyValue("http.response.status_code", Integer.toString(status));
    if (status >= FIRST_SERVER_ERROR) {
      span.highCardinalityKeyValue("error.type", Integer.toString(status))
          .error(new IllegalStateException("status " + status));
    }
    span.stop();
  }
}
