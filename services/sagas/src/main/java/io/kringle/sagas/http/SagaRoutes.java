package io.kringle.sagas.http;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.common.access.Role.READ;
import static io.kringle.http.model.Parameter.choice;
import static io.kringle.http.model.Parameter.duration;
import static io.kringle.http.model.Parameter.integer;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.ProblemException.conflicting;
import static io.kringle.http.route.Responses.json;
import static io.kringle.http.route.Responses.noContentOr404;
import static io.kringle.http.route.Responses.ok;
import static io.kringle.http.route.Responses.okOr404;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.post;
import static io.kringle.http.route.RouteBuilder.put;

import io.kringle.Headers;
import io.kringle.KringleFuture;
import io.kringle.KringleSaga;
import io.kringle.KringleSagas;
import io.kringle.SagaState;
import io.kringle.SagaStatus;
import io.kringle.http.route.Body;
import io.kringle.http.route.Parameters;
import io.kringle.http.route.Request;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import io.kringle.http.server.Response;
import io.kringle.sagas.SagaListing;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The HTTP endpoints that start, inspect and repair sagas. */
public final class SagaRoutes implements RouteProvider {
  private static final Map<String, SagaState> STATES =
      Stream.of(SagaState.values())
          .collect(
              Collectors.toMap(state -> state.name().toLowerCase(Locale.ROOT), state -> state));

  @Override
  public String tag() {
    return "sagas";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        get(
                "listSagaNames",
                SagaPaths.NAMES,
                READ,
                "lists the names of the [sagas](#sagas) of the ring")
            .scope(Scope.HANDLER)
            .returns(SagaJson.NameList.class)
            .to(SagaRoutes::names),
        get("listSagas", SagaPaths.SAGAS, READ, "lists the sagas that have the given name")
            .parameters(choice("state", STATES.keySet()), text("after"), integer("limit"))
            .returns(SagaJson.SagaList.class)
            .to(SagaRoutes::list),
        put("startSaga", SagaPaths.SAGA, PUBLISH, "starts a [saga](#sagas), unless its id is taken")
            .statuses(200, 201, 413, 415)
            .messageHeaders()
            .accepts(Body.BYTES)
            .returns(Body.json(SagaJson.Started.class), 200, 201)
            .to(SagaRoutes::start),
        get(
                "getSaga",
                SagaPaths.SAGA,
                READ,
                "returns the status of a saga, or waits for its outcome")
            .parameters(duration("wait"))
            .statuses(200, 404)
            .longRunning()
            .returns(SagaStatus.class)
            .to(SagaRoutes::find),
        post(
                "retryCompensation",
                SagaPaths.RETRY,
                ADMIN,
                "retries the failed compensation (undo action) of a stuck saga")
            .statuses(204, 404, 409)
            .to((request, name, id) ->
                noContentOr404(conflicting(saga(request, name).retry(id)), missing(name, id))),
        post(
                "skipCompensation",
                SagaPaths.SKIP,
                ADMIN,
                "skips the failed compensation (undo action) of a stuck saga")
            .statuses(204, 404, 409)
            .to((request, name, id) ->
                noContentOr404(conflicting(saga(request, name).skip(id)), missing(name, id))));
  }

  private static KringleSaga<byte[]> saga(Request request, String name) {
    return request.node().sagas().saga(name, byte[].class);
  }

  private static String missing(String name, String id) {
    return "there is no saga '" + name + "' with id '" + id + "'";
  }

  private static CompletionStage<Response> names(Request request) {
    return ok(
        request
            .node()
            .feature(SagaListing.class)
            .names(request.caller().topics())
            .thenApply(SagaJson.NameList::new));
  }

  private static CompletionStage<Response> list(Request request, String name) {
    Parameters query = request.query();
    Set<SagaState> states =
        query
            .choice("state", "running, compensating, stuck, completed or compensated", STATES)
            .map(EnumSet::of)
            .orElse(EnumSet.allOf(SagaState.class));
    int limit = query.count("limit", KringleSaga.MAX_PAGE_SIZE).orElse(KringleSaga.MAX_PAGE_SIZE);
    KringleSaga<byte[]> saga = saga(request, name);
    return ok(
        saga.list(states, query.text("after").orElse(""), limit)
            .thenCombine(saga.counts(), SagaJson.SagaList::of));
  }

  private static CompletionStage<Response> start(Request request, String name, String id) {
    Headers headers = request.messageHeaders();
    return request
        .read(KringleSagas.MAX_INPUT_BYTES, input -> saga(request, name).start(id, input, headers))
        .thenApply(isNew -> json(isNew ? 201 : 200, new SagaJson.Started(name, id, isNew)));
  }

  /** A wait that fails, as it does at its timeout, gives way to the current status. */
  private static CompletionStage<Response> find(Request request, String name, String id) {
    KringleSaga<byte[]> saga = saga(request, name);
    KringleFuture<Optional<SagaStatus>> status =
        request
            .query()
            .duration("wait", Duration.ofMillis(1), SagaJson.MAX_WAIT)
            .map(wait ->
                saga.outcome(id, wait)
                    .thenApply(Optional::of)
                    .exceptionallyCompose(failure -> saga.find(id)))
            .orElseGet(() -> saga.find(id));
    return okOr404(request.after(status), missing(name, id));
  }
}
