package io.kringle.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.KringleTopics;
import io.kringle.TopicMessage;
import io.kringle.http.server.Response;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * {@code /v1/topics/{topic}/groups/{group}/dead-letters}: the messages that no member of a group
 * could handle.
 */
final class DeadLetterResource {
  private final KringleTopics topics;

  DeadLetterResource(KringleTopics topics) {
    this.topics = topics;
  }

  /** Some of them, in the order of their numbers. */
  CompletionStage<Response> list(Request request, String topic, String group) {
    long after = request.query().number("after").orElse(0L);
    return request
        .after(topics.deadLetters(topic, group, after))
        .thenApply(found -> Json.response(200, listed(topic, group, found)));
  }

  private ObjectNode listed(String topic, String group, List<TopicMessage> found) {
    ObjectNode json = Json.object().put("topic", topics.deadLetterTopic(topic, group));
    ArrayNode messages = json.putArray("messages");
    for (TopicMessage message : found) {
      Json.putValue(messages.addObject().put("message", message.sequence()), message.payload());
    }
    return json;
  }

  /** Publishes one on the topic again. */
  CompletionStage<Response> republish(Request request, String topic, String group) {
    String number =
        request
            .query()
            .text("message")
            .orElseThrow(() -> new Problem.Refusal(400, "name the dead letter: ?message=N"));
    return topics
        .republish(topic, group, SubscriptionQuery.number(number, "message", 1))
        .thenApply(
            published ->
                published
                    .map(done -> Json.response(200, Json.object().put("sequence", done.sequence())))
                    .orElseGet(
                        () -> Problem.of(404, "there is no dead letter " + number).response()));
  }
}
