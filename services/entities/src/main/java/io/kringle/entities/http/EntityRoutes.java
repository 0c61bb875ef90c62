package io.kringle.entities.http;

import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.http.model.Parameter.duration;
import static io.kringle.http.model.Parameter.flag;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.ProblemException.validated;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.post;

import io.kringle.CallOptions;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.EntityTypeStatus;
import io.kringle.http.model.ServiceErrorJson;
import io.kringle.http.route.Body;
import io.kringle.http.route.Request;
import io.kringle.http.route.Responses;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import io.kringle.http.server.Response;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The HTTP endpoints that send commands to entities, and list their types. */
public final class EntityRoutes implements RouteProvider {
  @Override
  public String tag() {
    return "entities";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        get(
                "listEntityTypes",
                EntityPaths.TYPES,
                MONITOR,
                "lists the types of [entities](#entities)")
            .scope(Scope.HANDLER)
            .returns(EntityJson.Listing.class)
            .to(EntityRoutes::list),
        post("callEntity", EntityPaths.ENTITY, PUBLISH, "sends a command to an [entity](#entities)")
            .parameters(flag("tell"), duration("timeout"))
            .statuses(200, 204, 404, 413, 415, 422, 429, 502)
            .headers(text("Idempotency-Key"))
            .accepts(Body.BYTES)
            .returns(Body.BYTES, 200)
            .returns(Body.problem(ServiceErrorJson.class), 422)
            .to(EntityRoutes::call));
  }

  private static CompletionStage<Response> list(Request request) {
    return Responses.ok(
        request.after(request.node().entities().list()).thenApply(all -> visible(request, all)));
  }

  private static EntityJson.Listing visible(Request request, List<EntityTypeStatus> all) {
    return new EntityJson.Listing(
        all.stream()
            .filter(type -> request.caller().nameDenial(MONITOR, type.name()).isEmpty())
            .map(EntityJson.Summary::of)
            .toList());
  }

  private static CompletionStage<Response> call(Request request, String name, String key) {
    EntityType<byte[], byte[]> type =
        validated(() -> EntityType.of(name, byte[].class, byte[].class));
    EntityRef<byte[], byte[]> entity = request.node().entities().of(type).ref(key);
    CallOptions options = validated(() -> options(request));
    boolean isTell = request.query().flag("tell");
    return request
        .read(
            EntityType.MAX_VALUE_BYTES,
            command ->
                isTell
                    ? Responses.noContent(entity.tell(command, options))
                    : entity.ask(command, options).thenApply(Responses::bytes))
        .exceptionally(Responses::callFailure);
  }

  private static CallOptions options(Request request) {
    CallOptions timeout = CallOptions.timeout(request.timeout());
    return request.header("Idempotency-Key").map(timeout::idempotencyKey).orElse(timeout);
  }
}
