package io.kringle.pubsub.http;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WORK;
import static io.kringle.http.model.Parameter.choice;
import static io.kringle.http.model.Parameter.duration;
import static io.kringle.http.model.Parameter.flag;
import static io.kringle.http.model.Parameter.integer;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.Responses.json;
import static io.kringle.http.route.Responses.noContentOr404;
import static io.kringle.http.route.Responses.ok;
import static io.kringle.http.route.Responses.okOr404;
import static io.kringle.http.route.RouteBuilder.delete;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.post;
import static io.kringle.http.route.RouteBuilder.put;

import io.kringle.AnycastOptions;
import io.kringle.BroadcastReach;
import io.kringle.Headers;
import io.kringle.KringleBroadcasts;
import io.kringle.KringleTopics;
import io.kringle.ManycastReplies;
import io.kringle.PublishResult;
import io.kringle.Retention;
import io.kringle.Seek;
import io.kringle.SubscribeOptions.Start;
import io.kringle.TopicMessage;
import io.kringle.TopicPage;
import io.kringle.TopicStatus;
import io.kringle.common.access.GatewayCallers;
import io.kringle.common.access.Grant;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.route.Body;
import io.kringle.http.route.IdempotencyKey;
import io.kringle.http.route.Parameters;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.Responses;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import io.kringle.http.server.Response;
import io.kringle.http.work.WorkStreams;
import io.kringle.pubsub.TopicListing;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** The HTTP endpoints for topics, dead letters and broadcasts. */
public final class TopicRoutes implements RouteProvider {
  private static final Map<String, AnycastOptions.Order> ORDERS =
      Map.of(
          "near",
          AnycastOptions.Order.NEAR_AND_IDLE,
          "random",
          AnycastOptions.Order.RANDOM,
          "round-robin",
          AnycastOptions.Order.ROUND_ROBIN);

  private static final Map<String, Body> EVENTS =
      Map.of(
          "subscribed",
          Body.json(TopicJson.Subscribed.class),
          "message",
          Body.TEXT,
          "binary",
          Body.TEXT,
          "anycast",
          Body.TEXT,
          "binary-anycast",
          Body.TEXT,
          "missed",
          Body.json(TopicJson.Missed.class),
          "position",
          Body.json(TopicJson.Position.class),
          "ended",
          Body.json(TopicJson.Ended.class));

  @Override
  public String tag() {
    return "topics";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        get(
                "listTopics",
                TopicPaths.TOPICS,
                MONITOR,
                "[lists](#managing-topics) the topics of the ring")
            .scope(Scope.HANDLER)
            .parameters(text("prefix"), text("after"))
            .returns(TopicPage.class)
            .to(TopicRoutes::list),
        get(
                "getTopic",
                TopicPaths.STATUS,
                READ,
                "[describes](#managing-topics) a topic and its consumers")
            .statuses(200, 404)
            .returns(TopicStatus.class)
            .to((request, topic) ->
                okOr404(request.node().topics().describe(topic), absent(topic))),
        delete(
                "deleteTopic",
                TopicPaths.TOPIC,
                ADMIN,
                "[deletes](#managing-topics) a topic's messages and offsets")
            .statuses(204, 404)
            .longRunning()
            .to((request, topic) ->
                noContentOr404(request.node().topics().delete(topic), absent(topic))),
        post("publish", TopicPaths.TOPIC, PUBLISH, "[publishes](#publishing) a message")
            .statuses(202, 413, 415)
            .messageHeaders(IdempotencyKey.HEADER)
            .accepts(Body.BYTES)
            .returns(Body.json(PublishResult.class), 202)
            .to(TopicRoutes::publish),
        get("subscribe", TopicPaths.TOPIC, READ, "[subscribes](#subscribing) to a topic")
            .or(WORK)
            .parameters(SubscriptionQuery.PARAMETERS)
            .headers(text("Last-Event-ID"))
            .statuses(200, 409)
            .events(TopicStreams.GAUGE, EVENTS)
            .to(TopicStreams::open),
        post("publishAll", TopicPaths.BATCH, PUBLISH, "[publishes](#publishing) many messages")
            .statuses(200, 413, 415)
            .messageHeaders()
            .accepts(TopicJson.Batch.class)
            .returns(TopicJson.Results.class)
            .to(MessageBatches::publish),
        post(
                "anycast",
                TopicPaths.ANYCAST,
                PUBLISH,
                "delivers a message to [one subscriber](#anycast)")
            .parameters(
                choice("order", ORDERS.keySet()),
                duration("timeout"),
                flag("idempotent"),
                integer("acceptors"))
            .statuses(200, 404, 413, 415)
            .messageHeaders()
            .accepts(Body.BYTES)
            .returns(Body.BYTES, 200)
            .returns(ManycastReplies.class)
            .to(TopicRoutes::anycast),
        get(
                "answerAnycasts",
                TopicPaths.ANYCAST,
                WORK,
                "[answers](#anycast) the anycasts of a topic")
            .parameters(WorkStreams.parameters())
            .events(WorkStreams.GAUGE, WorkStreams.events("offer", TopicJson.Offer.class))
            .to(AnycastAcceptor::open),
        put(
                "setRetention",
                TopicPaths.RETENTION,
                ADMIN,
                "sets the [retention](#retention) of a topic")
            .parameters(RetentionQuery.PARAMETERS)
            .returns(Retention.class)
            .to(TopicRoutes::setRetention),
        post("seek", TopicPaths.SEEK, ADMIN, "[rewinds](#seeking) a consumer, or lets it skip")
            .parameters(text("group"), text("durable"), text("to").required(), flag("dry-run"))
            .statuses(200, 404, 409)
            .returns(Seek.Result.class)
            .to(TopicRoutes::seek),
        delete("deleteSubscription", TopicPaths.DURABLE, ADMIN, "deletes a durable subscription")
            .statuses(204, 404)
            .to(TopicRoutes::deleteSubscription),
        delete("deleteGroup", TopicPaths.GROUP, ADMIN, "deletes a consumer group without members")
            .statuses(204, 404, 409)
            .to(TopicRoutes::deleteGroup),
        get(
                "listDeadLetters",
                TopicPaths.DEAD_LETTERS,
                READ,
                "lists the [dead letters](#dead-letters) of a group")
            .parameters(integer("after"))
            .returns(TopicJson.DeadLetterPage.class)
            .to(TopicRoutes::deadLetters),
        post("republishDeadLetter", TopicPaths.DEAD_LETTERS, PUBLISH, "republishes a dead letter")
            .parameters(integer("message").required())
            .statuses(200, 404)
            .returns(TopicJson.Republished.class)
            .to(TopicRoutes::republish),
        post(
                "broadcast",
                TopicPaths.BROADCAST,
                PUBLISH,
                "sends a message to [every node](#broadcast)")
            .parameters(integer("flood"))
            .statuses(200, 202, 413, 415)
            .accepts(Body.BYTES)
            .returns(BroadcastReach.class)
            .returns(Body.json(TopicJson.Flooded.class), 202)
            .to(TopicRoutes::broadcast));
  }

  private static String absent(String topic) {
    return "there is no topic '" + topic + "'";
  }

  /** Even a permitted prefix may match the dead-letter topics of other topics. */
  private static CompletionStage<Response> list(Request request) {
    Grant caller = request.caller();
    String prefix = request.query().text("prefix").orElse("");
    ProblemException.forbidIf(caller.nameDenial(MONITOR, prefix));
    Predicate<String> isVisible = topic -> caller.topicDenial(MONITOR, topic).isEmpty();
    return ok(
        request
            .node()
            .feature(TopicListing.class)
            .list(prefix, request.query().text("after").orElse(""), isVisible));
  }

  private static CompletionStage<Response> publish(Request request, String topic) {
    Optional<String> key = IdempotencyKey.text(request);
    Headers headers = request.messageHeaders();
    return request
        .read(
            KringleTopics.MAX_MESSAGE_BYTES,
            payload -> MessageBatches.publishOne(request, topic, key, payload, headers))
        .thenApply(published -> json(202, published));
  }

  private static CompletionStage<Response> anycast(Request request, String topic) {
    Parameters query = request.query();
    AnycastOptions options =
        new AnycastOptions(
            query
                .choice("order", "near, random or round-robin", ORDERS)
                .orElse(AnycastOptions.Order.NEAR_AND_IDLE),
            request.timeout(),
            query.flag("idempotent"),
            request.messageHeaders());
    Optional<Integer> acceptors = query.count("acceptors");
    KringleTopics topics = request.node().topics();
    return request.read(payload ->
        acceptors.isPresent()
            ? ok(topics.manycast(topic, payload, acceptors.get(), options))
            : topics.anycast(topic, payload, options).thenApply(Responses::bytes));
  }

  private static CompletionStage<Response> setRetention(Request request, String topic) {
    RetentionQuery wanted = RetentionQuery.of(request.query());
    KringleTopics topics = request.node().topics();
    return ok(
        request
            .after(topics.describe(topic))
            .thenApply(status -> status.map(TopicStatus::retention).orElse(Retention.DEFAULT))
            .thenCompose(current -> topics.setRetention(topic, wanted.appliedTo(current))));
  }

  private static CompletionStage<Response> seek(Request request, String topic) {
    Parameters query = request.query();
    Optional<String> group = query.text("group");
    Optional<String> durable = query.text("durable");
    if (group.isPresent() == durable.isPresent()) {
      throw badRequest("specify either the parameter 'group' or 'durable'");
    }
    String name = group.orElseGet(durable::orElseThrow);
    Start to =
        SubscriptionQuery.position(query, "to")
            .orElseThrow(() -> badRequest("specify ?to= with now, oldest, a number or a time"));
    Seek seek = new Seek(name, group.isPresent(), to, query.flag("dry-run"));
    return okOr404(
        ProblemException.conflicting(request.node().topics().seek(topic, seek)),
        "'%s' has no %s '%s'"
            .formatted(topic, seek.isGroup() ? "consumer group" : "durable subscription", name));
  }

  private static CompletionStage<Response> deleteSubscription(
      Request request, String topic, String name) {
    return noContentOr404(
        request.node().topics().deleteSubscription(topic, name),
        "'" + topic + "' has no durable subscription '" + name + "'");
  }

  private static CompletionStage<Response> deleteGroup(
      Request request, String topic, String group) {
    return noContentOr404(
        ProblemException.conflicting(request.node().topics().deleteGroup(topic, group)),
        "'" + topic + "' has no consumer group '" + group + "'");
  }

  private static CompletionStage<Response> deadLetters(
      Request request, String topic, String group) {
    long after = request.query().number("after").orElse(0L);
    KringleTopics topics = request.node().topics();
    return ok(
        request
            .after(topics.deadLetters(topic, group, after))
            .thenApply(found -> found.stream().map(TopicRoutes::deadLetter).toList())
            .thenApply(letters ->
                new TopicJson.DeadLetterPage(topics.deadLetterTopic(topic, group), letters)));
  }

  private static TopicJson.DeadLetter deadLetter(TopicMessage message) {
    return new TopicJson.DeadLetter(
        message.sequence(),
        message.time(),
        message.headers(),
        message.deadLetter(),
        JsonBytes.of(message.payload()));
  }

  private static CompletionStage<Response> republish(Request request, String topic, String group) {
    String text =
        request.query().text("message").orElseThrow(() -> badRequest("specify ?message=N"));
    long number = Parameters.number("message", text, 1);
    return okOr404(
        request
            .node()
            .topics()
            .republish(topic, group, number)
            .thenApply(found -> found.map(done -> new TopicJson.Republished(done.sequence()))),
        "there is no dead letter " + number);
  }

  private static CompletionStage<Response> broadcast(Request request) {
    Optional<Integer> hops = request.query().count("flood");
    KringleBroadcasts broadcasts = request.node().broadcasts();
    return request.read(payload ->
        request.charging(
            GatewayCallers.BROADCASTS,
            () ->
                hops.isPresent()
                    ? broadcasts
                        .flood(payload, hops.get())
                        .thenApply(count -> json(202, new TopicJson.Flooded(count)))
                    : ok(broadcasts.broadcast(payload, request.settings().timeout()))));
  }
}
