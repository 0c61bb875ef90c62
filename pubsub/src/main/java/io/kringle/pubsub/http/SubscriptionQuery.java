package io.kringle.pubsub.http;

import static io.kringle.http.model.Parameter.choice;
import static io.kringle.http.model.Parameter.duration;
import static io.kringle.http.model.Parameter.flag;
import static io.kringle.http.model.Parameter.integer;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.ProblemException.validated;

import io.kringle.GroupOptions;
import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.http.model.Parameter;
import io.kringle.http.route.Parameters;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.work.StreamRegistry;
import io.kringle.pubsub.RemoteSubscriber.Client;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The options of a request that subscribes to a topic.
 *
 * @param subscribe applies without a group
 * @param join applies with a group
 * @param isAcknowledged whether the client acknowledges messages
 * @param allowsGaps whether the stream reports missed messages and goes on, instead of ending
 * @param subscriber the client, if it repeats an id with each attempt to subscribe
 * @param lastId the position from which the client resumes
 */
record SubscriptionQuery(
    SubscribeOptions subscribe,
    Optional<String> group,
    GroupOptions join,
    boolean acceptsAnycasts,
    boolean isAcknowledged,
    boolean allowsGaps,
    Optional<Client> subscriber,
    Optional<EventId> lastId) {
  static final List<Parameter> PARAMETERS =
      List.of(
          text("from"),
          text("key-prefix"),
          text("durable"),
          text("subscriber"),
          text("group"),
          duration("ack-timeout"),
          integer("concurrency"),
          integer("max-attempts"),
          duration("retry-delay"),
          flag("acknowledge"),
          flag("allow-gaps"),
          StreamRegistry.HEARTBEATS,
          choice("accept", List.of("anycast")));

  /** Parses the query and the header {@code Last-Event-ID}. */
  static SubscriptionQuery of(Request request) {
    Parameters query = request.query();
    Optional<String> group = query.text("group");
    Optional<String> durable = query.text("durable");
    boolean isAcknowledged =
        query.text("acknowledge").isPresent()
            ? query.flag("acknowledge")
            : group.isPresent() || durable.isPresent();
    if (group.isPresent() && durable.isPresent()) {
      throw badRequest(
          "specify the parameter 'group' or 'durable', but not both: a consumer group already"
              + " stores its own position in the topic");
    }
    if (query.text("subscriber").isPresent() && durable.isEmpty()) {
      throw badRequest("the parameter 'subscriber' requires a durable subscription");
    }
    if (isAcknowledged && group.isEmpty() && durable.isEmpty()) {
      throw badRequest(
          "the parameter 'acknowledge' requires a durable subscription or a consumer group");
    }
    if (query.flag(StreamRegistry.HEARTBEATS.name()) && !isAcknowledged) {
      throw badRequest(
          "the parameter 'heartbeats' requires a stream whose messages are acknowledged");
    }
    for (String name : List.of("ack-timeout", "concurrency", "max-attempts", "retry-delay")) {
      if (query.text(name).isPresent() && group.isEmpty()) {
        throw badRequest(name + " requires a group");
      }
    }
    // A client that acknowledges may have received messages without handling them, so the stored
    // offset counts and Last-Event-ID does not.
    Optional<EventId> lastId =
        request.header("Last-Event-ID").filter(id -> !isAcknowledged).map(EventId::parse);
    boolean isReconnecting = request.header("Last-Event-ID").isPresent();
    Start start =
        lastId
            .<Start>map(id -> new Start.Resume(id.sequence()))
            .orElseGet(() -> position(query, "from").orElseGet(Start.Now::new));
    boolean acceptsAnycasts =
        query.choice("accept", "anycast", Map.of("anycast", true)).orElse(false);
    if (acceptsAnycasts && query.text("key-prefix").isPresent()) {
      throw badRequest("a subscriber with 'key-prefix' cannot accept anycasts");
    }
    return validated(() -> {
      SubscribeOptions options =
          SubscribeOptions.DEFAULT.from(start).keyPrefix(query.text("key-prefix").orElse(""));
      return new SubscriptionQuery(
          durable.map(options::durable).orElse(options),
          group,
          join(request, start),
          acceptsAnycasts,
          isAcknowledged,
          query.flag("allow-gaps"),
          query.text("subscriber").map(id -> new Client(id.hashCode(), isReconnecting)),
          lastId);
    });
  }

  /** Returns whether the subscriber takes messages that another subscriber then does not get. */
  boolean consumes() {
    return group.isPresent() || subscribe.durable().isPresent() || acceptsAnycasts;
  }

  private static GroupOptions join(Request request, Start start) {
    Parameters query = request.query();
    GroupOptions defaults = GroupOptions.DEFAULT;
    int buffer = request.settings().eventBuffer();
    return defaults
        .from(start)
        .keyPrefix(query.text("key-prefix").orElse(""))
        .concurrency(
            query
                .count("concurrency", Math.min(GroupOptions.MAX_CONCURRENCY, buffer))
                .orElse(Math.min(defaults.concurrency(), buffer)))
        .ackTimeout(
            query
                .duration("ack-timeout", GroupOptions.MIN_ACK_TIMEOUT, GroupOptions.MAX_ACK_TIMEOUT)
                .orElse(defaults.ackTimeout()))
        .retryDelay(
            query
                .duration("retry-delay", GroupOptions.MIN_RETRY_DELAY, GroupOptions.MAX_RETRY_DELAY)
                .orElse(defaults.retryDelay()))
        .maxAttempts(query.count("max-attempts").orElse(defaults.maxAttempts()));
  }

  /** Parses a parameter that names a message: by number, by time, as the oldest or as the next. */
  static Optional<Start> position(Parameters query, String name) {
    return query
        .text(name)
        .map(text ->
            switch (text) {
              case "now" -> new Start.Now();
              case "oldest" -> new Start.Oldest();
              case String word when word.chars().noneMatch(Character::isDigit) ->
                  throw ProblemException.badRequest(
                      name + " must be now, oldest, a number or a time");
              default ->
                  text.indexOf('-') > 0
                      ? new Start.At(query.instant(name).orElseThrow())
                      : validated(() -> new Start.After(Parameters.number(name, text, 1) - 1));
            });
  }
}
