package io.kringle.entities.http;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WORK;
import static io.kringle.http.model.Parameter.duration;
import static io.kringle.http.model.Parameter.flag;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.ProblemException.conflicting;
import static io.kringle.http.route.ProblemException.validated;
import static io.kringle.http.route.RouteBuilder.delete;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.post;

import io.kringle.CallOptions;
import io.kringle.EntityBacklog;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.entities.EntityListing;
import io.kringle.http.model.ServiceErrorJson;
import io.kringle.http.route.Body;
import io.kringle.http.route.IdempotencyKey;
import io.kringle.http.route.Request;
import io.kringle.http.route.Responses;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import io.kringle.http.server.Response;
import io.kringle.http.work.WorkStreams;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The HTTP endpoints that send commands to entities, and list, inspect and purge them. */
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
            .messageHeaders(IdempotencyKey.HEADER)
            .accepts(Body.BYTES)
            .returns(Body.BYTES, 200)
            .returns(Body.problem(ServiceErrorJson.class), 422)
            .to(EntityRoutes::call),
        get(
                "getEntityBacklog",
                EntityPaths.ENTITY,
                READ,
                "lists an [entity's](#entities) timers and undelivered messages")
            .returns(EntityBacklog.class)
            .to(EntityRoutes::backlog),
        delete(
                "purgeEntity",
                EntityPaths.ENTITY,
                ADMIN,
                "deletes an entity's state, timers and messages")
            .statuses(204, 404)
            .to(EntityRoutes::purge),
        delete("dropEntityTimer", EntityPaths.TIMER, ADMIN, "cancels a timer of an entity")
            .parameters(text("name").required())
            .statuses(204, 404)
            .to(EntityRoutes::dropTimer),
        delete(
                "dropEntityMessage",
                EntityPaths.MESSAGE,
                ADMIN,
                "drops an undelivered message of an entity")
            .parameters(text("id").required())
            .statuses(204, 404, 409)
            .to(EntityRoutes::dropMessage),
        get(
                "hostEntities",
                EntityPaths.COMMANDS,
                WORK,
                "[hosts](#hosting-entities) a type of durable entity")
            .parameters(WorkStreams.parameters())
            .statuses(200, 409, 429)
            .events(
                WorkStreams.GAUGE, WorkStreams.events("command", EntityJson.EntityCommand.class))
            .to(ClientEntities::open),
        post("purgeEntityType", EntityPaths.PURGE_TYPE, ADMIN, "purges all entities of a type")
            .longRunning()
            .returns(EntityJson.Purged.class)
            .to(EntityRoutes::purgeType));
  }

  private static CompletionStage<Response> list(Request request) {
    EntityListing listing = request.node().feature(EntityListing.class);
    return Responses.ok(
        request.after(listing.list(request.caller().topics())).thenApply(EntityJson.Listing::new));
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
    CallOptions timeout = CallOptions.timeout(request.timeout()).headers(request.messageHeaders());
    return IdempotencyKey.text(request).map(timeout::idempotencyKey).orElse(timeout);
  }

  private static CompletionStage<Response> backlog(Request request, String type, String key) {
    return Responses.ok(request.after(request.node().entities().backlog(type, key)));
  }

  private static CompletionStage<Response> purge(Request request, String type, String key) {
    return Responses.noContentOr404(
        request.node().entities().purge(type, key), "the entity has no state, timers or messages");
  }

  private static CompletionStage<Response> dropTimer(Request request, String type, String key) {
    String name = request.query().text("name").orElseThrow(() -> badRequest("name is missing"));
    return Responses.noContentOr404(
        request.node().entities().dropTimer(type, key, name), "the entity has no such timer");
  }

  private static CompletionStage<Response> dropMessage(Request request, String type, String key) {
    long id = request.query().number("id").orElseThrow(() -> badRequest("id is missing"));
    return Responses.noContentOr404(
        conflicting(request.node().entities().dropMessage(type, key, id)),
        "the entity has no such message");
  }

  private static CompletionStage<Response> purgeType(Request request, String type) {
    return Responses.ok(
        request.node().entities().purgeType(type).thenApply(EntityJson.Purged::new));
  }
}
