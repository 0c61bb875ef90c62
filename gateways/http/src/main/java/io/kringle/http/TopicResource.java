package io.kringle.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.KringleTopics;
import io.kringle.ManycastReplies;
import io.kringle.Retention;
import io.kringle.http.model.Utf8;
import io.kringle.http.server.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** {@code /v1/topics/{topic}}: messages, anycasts, and how much of a topic is kept. */
final class TopicResource {
  /** As in draft-ietf-httpapi-idempotency-key-header, but without the quotes. */
  private static final String KEY = "Idempotency-Key";

  private final KringleTopics topics;
  private final BodyReader messages;
  private final BodyReader anycasts;
  private final Duration anycastTimeout;
  private final Duration longestAnycast;

  /**
   * The topics of a node.
   *
   * @param messages reads messages to publish
   * @param anycasts reads messages to offer
   * @param anycastTimeout of a request that has none
   * @param longestAnycast the longest timeout that a request may have
   */
  TopicResource(
      KringleTopics topics,
      BodyReader messages,
      BodyReader anycasts,
      Duration anycastTimeout,
      Duration longestAnycast) {
    this.topics = topics;
    this.messages = messages;
    this.anycasts = anycasts;
    this.anycastTimeout = anycastTimeout;
    this.longestAnycast = longestAnycast;
  }

  CompletionStage<Response> publish(Request request, String topic) {
    Optional<String> key = request.header(KEY).map(TopicResource::decode);
    return messages
        .read(
            request,
            payload ->
                key.isPresent()
                    ? topics.publishOnce(topic, key.get(), payload)
                    : topics.publish(topic, payload))
        .thenApply(
            published ->
                Json.response(
                    202,
                    Json.object()
                        .put("sequence", published.sequence())
                        .put("subscribers", published.subscribers())));
  }

  /** The bytes of a header, which are characters of their own until here. */
  private static String decode(String header) {
    return Utf8.decode(header.getBytes(StandardCharsets.ISO_8859_1))
        .orElseThrow(() -> new Problem.Refusal(400, KEY + " is not UTF-8"));
  }

  CompletionStage<Response> anycast(Request request, String topic) {
    AnycastRequest requested = AnycastRequest.of(request.query(), anycastTimeout, longestAnycast);
    return anycasts.read(
        request,
        payload ->
            requested.acceptors().isPresent()
                ? topics
                    .manycast(topic, payload, requested.acceptors().getAsInt(), requested.options())
                    .thenApply(TopicResource::replies)
                : topics
                    .anycast(topic, payload, requested.options())
                    .thenApply(ContentSniffer::response));
  }

  private static Response replies(ManycastReplies replies) {
    ObjectNode json = Json.object().put("wanted", replies.requested());
    ArrayNode each = json.putArray("replies");
    replies.replies().forEach(reply -> each.add(Json.putValue(Json.object(), reply)));
    return Json.response(
        200,
        json.put("refused", replies.refused())
            .put("unknown", replies.unknown())
            .put("askedAll", replies.exhausted()));
  }

  /** Sets how much of a topic is kept. */
  CompletionStage<Response> retain(Request request, String topic) {
    return topics
        .setRetention(topic, retention(request.query()))
        .thenApply(
            kept ->
                Json.response(
                    200,
                    Json.object()
                        .put("items", kept.items())
                        .put("bytes", kept.bytes())
                        .put("ageMillis", kept.age().toMillis())));
  }

  private static Retention retention(Parameters query) {
    Retention defaults = Retention.DEFAULT;
    try {
      return new Retention(
          query.count("items").orElse(defaults.items()),
          query.number("bytes").orElse(defaults.bytes()),
          query.time("age", Retention.MIN_AGE, Retention.MAX_AGE).orElse(defaults.age()));
    } catch (IllegalArgumentException outOfRange) {
      throw new Problem.Refusal(400, String.valueOf(outOfRange.getMessage()));
    }
  }

  /** Forgets a durable subscription. */
  CompletionStage<Response> forget(Request request, String topic, String name) {
    return topics
        .deleteSubscription(topic, name)
        .thenApply(
            existed ->
                existed
                    ? Response.of(204)
                    : Problem.of(404, "'" + topic + "' has no durable subscription '" + name + "'")
                        .response());
  }
}
